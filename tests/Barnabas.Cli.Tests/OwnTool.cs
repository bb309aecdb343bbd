using System.Diagnostics;

namespace Barnabas.Cli.Tests;

/// <summary>The command line of this checkout as a process of its own.</summary>
internal static class OwnTool
{
    public static Process Start(params ReadOnlySpan<string> arguments) => StartWith([], arguments);

    public static ToolResult Run(string input, params ReadOnlySpan<string> arguments) => RunWith([], input, arguments);

    private static Process StartWith(Dictionary<string, string> environment, ReadOnlySpan<string> arguments)
    {
        ProcessStartInfo start = new("dotnet")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // A process that is killed would leave the sockets of the runtime's diagnostics in the temporary folder.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        foreach ((string name, string value) in environment)
        {
            start.Environment[name] = value;
        }

        start.ArgumentList.Add(Path.Combine(AppContext.BaseDirectory, "barnabas.dll"));
        foreach (string argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        return Process.Start(start)!;
    }

    public static ToolResult RunWith(
        Dictionary<string, string> environment, string input, ReadOnlySpan<string> arguments)
    {
        using Process process = StartWith(environment, arguments);
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> error = process.StandardError.ReadToEndAsync();
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        process.WaitForExit();
        return new ToolResult(process.ExitCode, output.GetAwaiter().GetResult(), error.GetAwaiter().GetResult());
    }
}
