using System.Text.Json.Nodes;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.WebConsole.Tests;

[Collection(nameof(OpenNode))]
public sealed class AdministrationTests(OpenNode node)
{
    private Browser Browser => node.Browser;

    [Fact]
    public async Task Topics_are_created_changed_listed_and_deleted()
    {
        Dictionary<string, string> configs = new() { ["retention.ms"] = "9007199254740993" };
        await Browser.PostAsync("topics/create", new { name = "list-a", partitions = 1, configs });
        await Browser.PostAsync("topics/create", new { name = "list-b", partitions = 2 });
        await Browser.PostAsync("topics/add-partitions", new { name = "list-a", count = 3 });
        Assert.Equal("409 conflict", await Browser.ErrorAsync("topics/create", new { name = "list-a" }));

        JsonNode page = await Browser.GetAsync("topics?q=LIST-&sort=partitions&offset=1&limit=1");
        Assert.Equal(("2", "list-a", "3"), (page.At("total"), page.At("items.0.name"), page.At("items.0.partitions")));
        Assert.Equal(["9007199254740993"], Overridden(await Browser.GetAsync("configs?type=topic&name=list-a")));
        await Browser.PostAsync(
            "configs/alter", """{"type":"topic","name":"list-a","changes":{"retention.ms":null}}""");
        await Browser.UntilAsync("configs?type=topic&name=list-a", static found => Overridden(found) is []);

        await Browser.PostAsync("topics/delete", new { name = "list-a", confirm = "list-a" });
        Assert.Equal(["list-b"], (await Browser.GetAsync("topics?q=list-"))["items"].Each("name"));

        static List<string?> Overridden(JsonNode configs) =>
            [.. configs["entries"]!.AsArray().Where(static jsonNode => jsonNode.At("overridden") == "true")
                .Select(static jsonNode => jsonNode.At("value"))];
    }

    [Fact]
    public async Task Emptying_a_compacted_topic_names_the_policy()
    {
        Dictionary<string, string> configs = new() { ["cleanup.policy"] = "compact", ["segment.ms"] = "1d" };
        await Browser.PostAsync("topics/create", new { name = "_kept", configs });
        using HttpResponseMessage response =
            await Browser.SendAsync("topics/empty", new { name = "_kept", confirm = "_kept" });
        Assert.Contains("cleanup.policy=compact", await response.Content.ReadAsStringAsync());
        await Browser.UntilAsync("partitions?q=_kept", static list => list.At("total") != "0");
        Assert.Equal("0", (await Browser.GetAsync("partitions?q=_kept&hideInternal=true")).At("total"));
    }

    [Fact]
    public async Task A_group_shows_its_lag_and_is_reset_as_previewed()
    {
        const string Id = "=../<img src=x>";
        string route = $"group?id={Uri.EscapeDataString(Id)}";
        await node.Cluster.CreateTopicAsync("lagging");
        long hourAgo = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();
        await node.ProduceAsync(Enumerable.Range(0, 10)
            .Select(number => OpenNode.Record("lagging", number) with { TimestampMs = number < 4 ? 1 : hourAgo }));
        await using KafkaAdmin admin = new(new AdminOptions(node.Producer));
        await admin.AlterGroupOffsetsAsync(
            Id, new Dictionary<TopicPartition, CommittedOffset> { [new("lagging", 0)] = new(new Offset(4)) });

        JsonNode group = await Browser.UntilAsync(route, static found => found.At("lagSeconds") is not null);
        Assert.Equal(("6", "4"), (group.At("lag"), group.At("offsets.items.0.committed")));
        Assert.InRange((long)group["lagSeconds"]!, 3600, 4200);
        await Browser.UntilAsync("groups?q=img&sort=lag", static list => list.At("items.0.lag") == "6");
        await Browser.UntilAsync("topics?q=lagging", static list => list.At("items.0.groups.0") == Id);
        await Browser.UntilAsync("topic?name=lagging", static topic => topic.At("groups.0.lag") == "6");
        Assert.Contains($"\"'{Id}\",", await Browser.Http.GetStringAsync("api/groups?format=csv"));
        Assert.Contains(
            (await Browser.GetAsync("records?topic=__consumer_offsets"))["records"].Each("key.text"),
            static key => key!.Contains(Id, StringComparison.Ordinal));

        Assert.Equal("10", (await PreviewAsync("shift", long.MaxValue)).At("changes.0.target"));
        Assert.Equal("4", (await PreviewAsync("time", 2)).At("changes.0.target"));
        JsonNode preview = await PreviewAsync("shift", -3);
        Assert.Equal("6", (await Browser.GetAsync(route)).At("lag"));
        await Browser.PostAsync("groups/set-offsets", new { id = Id, confirm = Id, offsets = preview["changes"] });
        Assert.Equal("9", (await Browser.GetAsync(route)).At("lag"));

        await node.Cluster.CreateTopicAsync("dropped");
        await admin.AlterGroupOffsetsAsync(
            Id, new Dictionary<TopicPartition, CommittedOffset> { [new("dropped", 0)] = new(new Offset(0)) });
        Assert.Equal(
            "400 confirmation", await Browser.ErrorAsync("groups/delete-offsets", new { id = Id, topic = "dropped" }));
        await Browser.PostAsync("groups/delete-offsets", new { id = Id, confirm = Id, topic = "dropped" });
        Assert.Equal(["lagging"], (await Browser.GetAsync(route))["offsets"]!["items"].Each("topic"));

        await Browser.PostAsync("groups/delete", new { id = Id, confirm = Id });
        Assert.Equal("404 not-found", await Browser.ErrorAsync(route));

        Task<JsonNode> PreviewAsync(string to, long value) =>
            Browser.PostAsync("groups/reset", new { id = Id, to, value = $"{value}" });
    }

    [Fact]
    public async Task A_group_whose_offset_is_beyond_the_end_has_not_caught_up()
    {
        await node.Cluster.CreateTopicAsync("shortened");
        await using KafkaAdmin admin = new(new AdminOptions(node.Producer));
        await admin.AlterGroupOffsetsAsync(
            "ahead", new Dictionary<TopicPartition, CommittedOffset> { [new("shortened", 0)] = new(new Offset(5)) });

        JsonNode group = await Browser.UntilAsync("group?id=ahead", static found => found.At("lag") is not null);
        Assert.Equal("unknown", group.At("trend"));
        Assert.Contains("beyond the end of shortened-0", group.At("offsets.warnings.0"));
    }

    [Fact]
    public async Task Quotas_are_set_and_removed()
    {
        await Browser.PostAsync("quotas/alter", """{"entity":{"user":"a"},"limits":{"producer_byte_rate":1024}}""");
        await Browser.UntilAsync("quotas", static list => list.At("items.0.limits.producer_byte_rate") == "1024");
        await Browser.PostAsync("quotas/alter", """{"entity":{"user":"a"},"limits":{"producer_byte_rate":null}}""");
        await Browser.UntilAsync("quotas", static list => list.At("total") == "0");
    }

    [Theory]
    [InlineData(20, 1000, 0, "caught-up", 0L)]
    [InlineData(20, 1200, 300, "catching-up", 30L)]
    [InlineData(20, 1200, 600, "falling-behind", null)]
    [InlineData(20, 1200, 700, "stalled", null)]
    [InlineData(3, 1200, 700, "unknown", null)]
    [InlineData(20, 1000, 900, "unknown", null)]
    public void The_trend_follows_from_two_polls(int seconds, long end, long lag, string name, long? catchUp)
    {
        GroupTrends trends = new();
        trends.Add("g", new(DateTimeOffset.UnixEpoch, 1, End: 1000, Lag: 500));
        GroupTrends.Trend trend = trends.Add("g", new(DateTimeOffset.UnixEpoch.AddSeconds(seconds), 1, end, lag));
        Assert.Equal((name, catchUp), (trend.Name, trend.CatchUpSeconds));
    }

    [Fact]
    public async Task Lists_say_that_they_are_incomplete_while_a_coordinator_is_offline()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync();
        await using Served console = new(Served.OptionsFor(cluster));
        using Browser browser = await console.OpenAsync();
        await cluster.CreateTopicAsync(new NewTopic("__consumer_offsets") { Assignment = [[3]] });
        await cluster.CreateTopicAsync(new NewTopic("__transaction_state") { Assignment = [[3]] });
        await cluster.Nodes.Single(static embeddedNode => embeddedNode.Id == 3).StopAsync();

        foreach (string list in new[] { "groups", "transactions" })
        {
            await browser.UntilAsync(list, page =>
                page.At("warnings.0")?.StartsWith($"Some {list} may be missing", StringComparison.Ordinal) == true);
        }
    }

    [Fact]
    public async Task A_failover_can_be_watched_and_the_dead_broker_drained()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync();
        await using Served console = new(Served.OptionsFor(cluster));
        using Browser browser = await console.OpenAsync();
        await cluster.CreateTopicAsync(new NewTopic("moving") { Assignment = [[3, 1]] });
        await browser.PostAsync("records/produce", new { topic = "moving", value = "kept" });
        await browser.UntilAsync("partitions?topic=moving", static page =>
            page["items"]![0]!["replicas"].Each("logEnd") is ["1", "1"] && page.At("items.0.highWatermark") == "1");
        // The follower learns the high watermark a moment later, and alone it could not advance it.
        await Task.Delay(500);

        await cluster.Nodes.Single(static embeddedNode => embeddedNode.Id == 3).KillAsync();
        await browser.UntilAsync("partitions?topic=moving&problems=true", static page =>
            page.At("items.0.leader") == "1" && page.At("items.0.replicas.0.online") == "false");
        JsonNode health = await browser.UntilAsync("cluster", static found => found.At("quorum") is not null);
        Assert.Equal(["up", "up", "down"], health["nodes"].Each("state"));
        Assert.NotEqual("ok", health.At("status"));
        Assert.Equal("false", (await browser.GetAsync("cluster/safe-to-stop?node=1")).At("safe"));
        Assert.NotNull((await browser.GetAsync("why?topic=moving&partition=0")).At("findings.0.cause"));
        await browser.UntilAsync("records?topic=moving", static page => page.At("records.0.value.text") == "kept");
        await browser.UntilAsync(
            "cluster/samples", static found => found.At("samples.0.nodes.0.roundTripMs") is not null);

        JsonNode plan = await browser.PostAsync("plans/preview", new { kind = "drain", broker = 3 });
        Assert.Equal("400 confirmation", await browser.ErrorAsync("plans/execute", new { id = plan.At("id") }));
        await browser.PostAsync("plans/execute", new { id = plan.At("id"), confirm = "drain" });
        Assert.Equal(
            "done", (await browser.UntilAsync("plans/current", static now => now.At("run.state") != "running"))
                .At("run.state"));
        await browser.UntilAsync("partitions?broker=3", static page => page.At("total") == "0");

        await browser.PostAsync("reassignments/cancel", new { });
        Assert.Equal("0", (await browser.GetAsync("reassignments")).At("total"));

        await browser.PostAsync("balancer/pause", new { });
        await browser.UntilAsync("balancer", static now => now.At("paused") == "true" && now.At("state") == "off");
    }
}
