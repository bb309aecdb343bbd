using System.CommandLine;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Barnabas.Host;

namespace Barnabas.Cli;

/// <summary><c>barnabas version</c>.</summary>
internal static class VersionCommand
{
    private static string Name => $"barnabas {BuildFacts.FullVersion}";

    public static Command Create()
    {
        Option<bool> brief = new("--short") { Description = "Print the number alone." };
        Command command = new("version", "Print the version of this binary.") { brief };
        command.SetAction(parsed =>
        {
            TextWriter output = parsed.InvocationConfiguration.Output;
            output.WriteLine(parsed.GetValue(brief) ? BuildFacts.Version : $"{Name} ({Details()})");
            return ExitCodes.Success;
        });
        return command;
    }

    /// <summary>The line of <c>--version</c>. It starts with the number, as that of Kafka's tools does.</summary>
    internal static string Describe() => $"{BuildFacts.Version} ({Name}, {Details()})";

    private static string Details()
    {
        string native = RuntimeFeature.IsDynamicCodeSupported ? "" : ", native";
        return $"Kafka {BuildFacts.KafkaVersion}, {RuntimeInformation.FrameworkDescription}{native}, "
            + RuntimeInformation.RuntimeIdentifier;
    }
}
