using System.Text.RegularExpressions;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>
/// How a user has reached a cluster. Recommended commands get the same options; without them they would act on
/// <c>localhost:9092</c>, or on the cluster of the current profile.
/// </summary>
public sealed partial record CommandTarget
{
    private const string UnknownAddress = "HOST:PORT";

    /// <summary>Leaves commands as they are.</summary>
    public static CommandTarget None { get; } = new();

    public string? Brokers { get; init; }

    public string? Controllers { get; init; }

    public string? Profile { get; init; }

    /// <summary>The file with client properties.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>Adds the options to each command in a text that connects to a cluster and names none.</summary>
    public string AddTo(string text) => this == None ? text : Commands().Replace(text, Complete);

    public IReadOnlyList<HealthFinding> AddTo(IEnumerable<HealthFinding> findings) =>
    [
        .. findings.Select(finding => finding with
        {
            Cause = AddTo(finding.Cause),
            NextStep = AddTo(finding.NextStep),
            Remedies = [.. finding.Remedies.Select(remedy => remedy with { Text = AddTo(remedy.Text) })],
        }),
    ];

    /// <summary>The options are matched too, because a quoted name in them may look like a command.</summary>
    [GeneratedRegex("""
        \bbarnabas\ (?<name>
            (?:cluster|transactions|metadata-quorum)\ [a-z][a-zA-Z-]* | migration\ (?:status|compare|finalize)
            | acls | configs | (?:consumer-|share-)?groups | leader-election | log-dirs | reassign-partitions | topics
            | why)\b
        (?<options>(?:\ (?<option>--[a-z-]+)(?:\ (?:'[^']*'|\\')+|\ (?!--)\S+)?)*)
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Commands();

    private string Complete(Match command)
    {
        if (Has("--bootstrap-server") || Has("--bootstrap-controller") || Has("--zookeeper"))
        {
            return command.Value;
        }

        string name = command.Groups["name"].Value;
        bool needsControllers = name.StartsWith("migration", StringComparison.Ordinal);
        string address = needsControllers || (name == "acls" && Controllers is not null)
            ? Option("--bootstrap-controller", Controllers ?? UnknownAddress)
            : Option("--bootstrap-server", Brokers ?? UnknownAddress);

        // A command with a file of its own runs on another machine.
        string login = Has("--command-config")
            ? ""
            : Option("--profile", needsControllers ? null : Profile) + Option("--command-config", ConfigFile);
        return $"barnabas {name}{address}{login}{command.Groups["options"].Value}";

        bool Has(string option) => command.Groups["option"].Captures.Any(given => given.Value == option);

        static string Option(string option, string? value) => value is null ? "" : $" {option} {Quoted(value)}";
    }
}
