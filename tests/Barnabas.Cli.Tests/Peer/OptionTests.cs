using System.CommandLine;
using System.Text.RegularExpressions;
using Barnabas.Client.Tests;

namespace Barnabas.Cli.Tests;

/// <summary>The options of Kafka's tools, as their help lists them.</summary>
[Trait("Suite", "Interop")]
public sealed partial class OptionTests
{
    // A client has no metrics to print. The other is deprecated.
    private static readonly string[] Missing = ["--print-metrics", "--metadata"];

    // Without effect in Kafka since 4.0.
    private static readonly string[] WithoutEffect = ["topics --delete-config"];

    public static TheoryData<string> Tools =>
    [
        "topics", "console-consumer", "console-producer", "dump-log", "storage_info", "storage_format",
        "storage_version-mapping", "storage_feature-dependencies", "storage_random-uuid", "configs", "get-offsets",
        "groups", "consumer-groups", "log-dirs", "broker-api-versions", "cluster_list-endpoints", "cluster_unregister",
        "features_upgrade", "features_downgrade", "features_disable", "producer-perf-test", "consumer-perf-test",
        "verifiable-producer", "verifiable-consumer", "reassign-partitions", "leader-election", "delete-records",
        "transactions_list", "transactions_describe", "transactions_describe-producers", "transactions_abort",
        "transactions_find-hanging", "client-metrics", "metadata-shell", "replica-verification",
        "streams-application-reset", "streams-groups", "acls",
        "share-groups", "console-share-consumer", "share-consumer-perf-test", "verifiable-share-consumer",
    ];

    [PeerTheory(NeedsKafka = true)]
    [MemberData(nameof(Tools))]
    public void Every_option_of_Kafkas_tool_is_there(string tool)
    {
        string help = Path.Combine(
            Path.GetDirectoryName(SharedFolder.Launcher)!, "..", "kafka-data", "cli-help", $"kafka-{tool}.txt");
        Assert.True(File.Exists(help), $"Apache Kafka was found, but not the help of its tool: {help}");
        Command command = Program.Root();
        List<Option> options = [.. command.Options];
        foreach (string name in tool.Split('_'))
        {
            command = command.Subcommands.Single(known => known.Name == name);
            options.AddRange(command.Options);
        }

        IEnumerable<string> names = options.SelectMany(static option => option.Aliases.Append(option.Name));
        IEnumerable<string> wanted = File.ReadLines(help)
            .Select(static line => OptionPattern().Match(line).Value.Trim())
            .Where(static name => name.Length > 0);
        string[] lacking =
            [.. wanted.Except(names).Except(Missing).Where(name => !WithoutEffect.Contains($"{tool} {name}"))];
        Assert.Equal([], lacking);
    }

    [GeneratedRegex(@"^ {0,2}--[a-z][a-z.-]+")]
    private static partial Regex OptionPattern();
}
