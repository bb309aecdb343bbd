using System.Text.RegularExpressions;
using Barnabas.Client.Tests;

namespace Barnabas.Cli.Tests;

/// <summary>Our administrative commands and Kafka's own tools print the same about the same node.</summary>
/// <remarks>
/// Intended differences: errors and warnings go to standard error, a failed command always ends with exit code 1,
/// output is sorted by name, and lines do not end in blanks.
/// </remarks>
[Trait("Suite", "Interop")]
public sealed partial class AdminDifferenceTests(TwinTools tools) : IClassFixture<TwinTools>
{
    [PeerFact(NeedsKafka = true)]
    public void Configs_are_described_and_altered_alike() => Compare(
        "configs --alter --topic t --add-config retention.ms=1000,cleanup.policy=[compact,delete]",
        "configs --describe --topic t",
        "configs --describe --topic t --all",
        "configs --describe --entity-type topics",
        "configs --alter --topic t --delete-config retention.ms,cleanup.policy",
        "configs --alter --topic t --add-config retention.ms=x",
        "configs --alter --broker 1 --add-config log.retention.ms=777777",
        "configs --alter --broker-defaults --add-config log.retention.ms=888888",
        "configs --describe --entity-type brokers",
        "configs --alter --entity-type brokers --entity-default --delete-config log.retention.ms",
        "configs --alter --group g --add-config consumer.session.timeout.ms=50000",
        "configs --describe --entity-type groups",
        "configs --alter --client c --add-config producer_byte_rate=1024",
        "configs --alter --client c --delete-config consumer_byte_rate",
        "configs --describe --client c",
        "configs --alter --client-defaults --user u --add-config request_percentage=0.5",
        "configs --describe --entity-type users --entity-type clients",
        "configs --describe");

    [PeerFact(NeedsKafka = true)]
    public void Offsets_are_printed_alike() => Compare(
        "get-offsets",
        "get-offsets --topic t --time earliest",
        "get-offsets --topic t --time -3",
        "get-offsets --topic-partitions t:0-1,u --exclude-internal-topics",
        "get-offsets --topic t --partitions 1",
        "get-offsets --topic none",
        "get-offsets --topic t --time x");

    [PeerFact(NeedsKafka = true)]
    public void Groups_are_described_and_changed_alike() => Compare(
        "groups --list",
        "groups --list --share",
        "consumer-groups --list --state --type",
        "consumer-groups --list --state nonsense",
        "consumer-groups --describe --group g",
        "consumer-groups --describe --group g --members --verbose",
        "consumer-groups --describe --all-groups --state",
        "consumer-groups --reset-offsets --group g --topic t --to-earliest --dry-run",
        "consumer-groups --reset-offsets --group g --all-topics --to-latest --execute --export",
        "consumer-groups --reset-offsets --group other --topic t:0 --to-offset 1 --execute",
        "consumer-groups --delete-offsets --group g --topic t:0");

    [PeerFact(NeedsKafka = true)]
    public void The_cluster_is_described_alike() => Compare(
        "log-dirs --describe",
        "log-dirs --describe --topic-list t --broker-list 1",
        "cluster cluster-id",
        "cluster list-endpoints --include-fenced-brokers",
        "cluster unregister --id 9");

    [PeerFact(NeedsKafka = true)]
    public void Controllers_are_asked_alike() => Compare(
        "cluster cluster-id --bootstrap-controller",
        "cluster list-endpoints --bootstrap-controller",
        "configs --alter --broker-defaults --add-config log.retention.ms=999999 --bootstrap-controller",
        "configs --describe --broker-defaults --bootstrap-controller",
        "configs --alter --broker-defaults --delete-config log.retention.ms --bootstrap-controller");

    private void Compare(params string[] lines)
    {
        tools.Ours("topics", "", "--create", "--topic", "t", "--partitions", "2", "--if-not-exists");
        tools.Ours("topics", "", "--create", "--topic", "u", "--if-not-exists");
        tools.Ours("console-producer", "a\nb\n", "--topic", "t");
        tools.Ours("console-consumer", "", "--topic", "t", "--group", "g", "--from-beginning", "--max-messages", "2");
        Differences differences = new();
        foreach (string line in lines)
        {
            string[] words = line.Split(' ');
            string[] arguments = [.. words.Skip(1)];
            ToolResult kafka = tools.Theirs(words[0], "", arguments);
            ToolResult own = tools.Ours(words[0], "", arguments);
            differences.Compare(
                line, (kafka.ExitCode, Canonical(kafka.Output)), (own.ExitCode, Canonical(own.Output)));
        }

        differences.AssertNone();
    }

    /// <summary>Partitions in the JSON of log-dirs have the order of a hash map in Kafka's tool.</summary>
    private static string Canonical(string output) => string.Join('\n', output.Split('\n')
        .Select(static line => line.StartsWith('{')
            ? string.Join(',', ItemPattern().Matches(line).Select(static item => item.Value).Order())
            : line.TrimEnd())
        .Where(static line => line.Length > 0)
        .Order(StringComparer.Ordinal));

    [GeneratedRegex(@"\{[^{}]*\}")]
    private static partial Regex ItemPattern();
}
