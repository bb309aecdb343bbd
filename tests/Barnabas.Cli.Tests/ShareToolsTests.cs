using System.Text.Json;

namespace Barnabas.Cli.Tests;

/// <summary>The tools for share groups against a node of this checkout.</summary>
public sealed class ShareToolsTests : IAsyncLifetime
{
    private readonly OwnNode _node = new()
    {
        MoreProperties = """
            share.coordinator.state.topic.num.partitions=2
            group.share.min.heartbeat.interval.ms=100
            group.share.heartbeat.interval.ms=100
            group.share.assignment.interval.ms=0
            """,
    };

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public void A_queue_is_consumed_described_reset_and_deleted()
    {
        string[] server = ["--bootstrap-server", _node.Address];
        Assert.Equal(0, OwnTool.Run("a\nb\nc\nd\n", ["console-producer", "--topic", "t", .. server]).ExitCode);
        string[] events = Run(
            "verifiable-share-consumer", "--topic", "t", "--group-id", "g", "--offset-reset-strategy", "earliest",
            "--max-messages", "4", "--ack-pattern", "accept,release,renew,reject").Output.Split('\n');
        Assert.Contains(events, static line => line.EndsWith(
            """success":true,"ackTypeCounts":{"ACCEPT":1,"RELEASE":1,"REJECT":2}}""", StringComparison.Ordinal));

        string[] describe = ["share-groups", "--describe", "--group", "g"];
        Assert.Equal(
            """

            GROUP           TOPIC           PARTITION  START-OFFSET  LAG
            g               t               0          1             1

            """,
            Run(describe).Output);
        ToolResult consumed = Run(
            "console-share-consumer", "--topic", "t", "--group", "g", "--max-messages", "1",
            "--formatter-property", "print.delivery=true");
        Assert.Equal(("Delivery:2\tb\n", "Processed a total of 1 messages\n"), (consumed.Output, consumed.Error));

        Run("share-groups", "--reset-offsets", "--group", "g", "--all-topics", "--to-offset", "2", "--execute");
        using JsonDocument measured = JsonDocument.Parse(Run(
            "share-consumer-perf-test", "--topic", "t", "--group", "g", "--num-records", "2", "--timeout", "60000",
            "--output", "json").Output);
        Assert.Equal(2, measured.RootElement.GetProperty("records").GetInt32());

        Assert.Contains(
            "Successful",
            Run("share-groups", "--delete-offsets", "--group", "g", "--topic", "t").Output,
            StringComparison.Ordinal);
        Assert.Equal("[]\n", Run([.. describe, "--output", "json"]).Output);
        ToolResult deleted = OwnTool.Run("", ["share-groups", "--delete", "--group", "g", "--group", "x", .. server]);
        Assert.Equal(
            (1, "Deletion of requested share groups ('g') was successful.\n"), (deleted.ExitCode, deleted.Output));
        Assert.Contains("Group 'x' is not a share group.", deleted.Error, StringComparison.Ordinal);
    }

    private ToolResult Run(params string[] arguments)
    {
        ToolResult result = OwnTool.Run("", [.. arguments, "--bootstrap-server", _node.Address]);
        Assert.True(result.ExitCode == 0, result.Error);
        return result;
    }
}
