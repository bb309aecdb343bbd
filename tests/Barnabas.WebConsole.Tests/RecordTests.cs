using System.Text.Json.Nodes;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.WebConsole.Tests;

[Collection(nameof(OpenNode))]
public sealed class RecordTests(OpenNode node)
{
    private Browser Browser => node.Browser;

    [Fact]
    public async Task Pages_in_both_directions_show_each_record_once_while_more_arrive()
    {
        await node.Cluster.CreateTopicAsync("paged", 4);
        Random random = new(1);
        await node.ProduceAsync(Enumerable.Range(0, 100).Select(number =>
            OpenNode.Record("paged", number) with { Partition = number % 7 % 3, TimestampMs = random.Next(20) }));

        JsonNode newest = await Browser.GetAsync("records?topic=paged&limit=9");
        Assert.Null(newest.At("newer"));
        await node.ProduceAsync(Enumerable.Range(100, 10).Select(static number => OpenNode.Record("paged", number)));

        Assert.Equal(Values(100), (await WalkAsync(newest, "older")).Order());
        Assert.Equal(
            Values(110),
            (await WalkAsync(await Browser.GetAsync("records?topic=paged&limit=9&from=oldest"), "newer")).Order());
        Assert.Equal(
            ["6", "5"],
            (await Browser.GetAsync("records?topic=paged&partition=1&from=offset&offset=5&limit=2"))["records"].Each(
                "offset"));
        Assert.Equal(
            10, (await Browser.GetAsync("records?topic=paged&from=time&time=1000"))["records"]!.AsArray().Count);

        static IEnumerable<string?> Values(int count) =>
            Enumerable.Range(0, count).Select(static at => $"v{at}").Order();

        async Task<List<string?>> WalkAsync(JsonNode page, string direction) =>
        [
            .. page["records"].Each("value.text"),
            .. page.At(direction) is { } cursor
                ? await WalkAsync(await Browser.GetAsync($"records?topic=paged&limit=9&cursor={cursor}"), direction)
                : [],
        ];
    }

    [Fact]
    public async Task Transactions_are_listed_aborted_and_left_out_on_request()
    {
        await node.Cluster.CreateTopicAsync("payments");
        await node.ProduceAsync([OpenNode.Record("payments", 0)]);
        await using KafkaProducer producer = new(node.Producer with { TransactionalId = "<b>pay</b>" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await Task.WhenAll(
            Enumerable.Range(1, 20).Select(at => producer.ProduceAsync(OpenNode.Record("payments", at))));

        JsonNode open = await Browser.UntilAsync("transactions", static list => list.At("total") == "1");
        Assert.Equal("payments", open.At("items.0.partitions.0.topic"));
        Assert.Equal("pending", (await Browser.GetAsync("records?topic=payments")).At("records.0.transaction"));
        await Browser.PostAsync("transactions/abort", new { id = "<b>pay</b>", confirm = "<b>pay</b>" });
        await Browser.UntilAsync("transactions", static list => list.At("total") == "0");

        JsonNode all = await Browser.UntilAsync(
            "records?topic=payments", static found => found.At("records.0.transaction") != "pending");
        Assert.Equal([.. Enumerable.Repeat("aborted", 20), null], all["records"].Each("transaction"));
        JsonNode page = await Browser.GetAsync("records?topic=payments&committed=true&limit=2");
        Assert.Equal(["v0"], page["records"].Each("value.text"));
        Assert.Null(page.At("older"));
        Assert.Equal(
            ["20", "19"], (await Browser.GetAsync("records?topic=payments&limit=2"))["records"].Each("offset"));
        Assert.Contains(
            (await Browser.GetAsync("records?topic=__transaction_state"))["records"].Each("value.text"),
            static text => text!.Contains("\"transactionStatus\":\"Ongoing\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Lz4)]
    public async Task A_search_finds_keys_headers_text_and_times(CompressionType compression)
    {
        string topic = $"search-{compression}";
        await node.Cluster.CreateTopicAsync(topic, 5);
        await node.ProduceAsync(
            Enumerable.Range(0, 300).Select(number => OpenNode.Record(topic, number) with
            {
                Headers = [new RecordHeader("trace", $"t={number % 100}")],
                TimestampMs = 1000 + number,
            }),
            node.Producer with { Compression = compression });
        for (int partition = 0; partition < 5; partition++)
        {
            await Browser.PostAsync(
                "records/produce", new { topic, partition, key = $"stray{partition}", value = "x" });
            Assert.StartsWith("x; ", await SearchAsync($"key=stray{partition}"));
        }

        Assert.Equal("v17; key-partition", await SearchAsync("key=k17"));
        Assert.Equal("v17; end", await SearchAsync("key=6b3137&keyFormat=hex&allPartitions=true"));
        Assert.Equal("v142 v242 v42; end", await SearchAsync("header=trace%3Dt%3D42"));
        Assert.Equal("v299; end", await SearchAsync("text=v299"));
        Assert.Equal("v10 v11; end", await SearchAsync("since=1010&until=1011"));
        Assert.Equal("; end", await SearchAsync("text=v1&header=other"));
        Assert.Matches(@"^v\d+ v\d+; limit$", await SearchAsync("text=v&limit=2"));

        async Task<string> SearchAsync(string filter)
        {
            var events = await Browser.EventsAsync($"records/search?topic={topic}&{filter}").ToListAsync();
            var found =
                events.Where(static entry => entry.Name == "records")
                    .SelectMany(static entry => entry.Data.Each("value.text"));
            return $"{string.Join(' ', found.Order(StringComparer.Ordinal))}; {events[^1].Data.At("reason")}";
        }
    }

    [Fact]
    public async Task A_live_view_shows_or_counts_every_new_record()
    {
        await node.Cluster.CreateTopicAsync("live", 2);
        await node.ProduceAsync([OpenNode.Record("live", -1)]);
        List<string?> shown = [];
        Task? producing = null;
        await foreach ((string name, JsonNode data) in Browser.EventsAsync("records/follow?topic=live"))
        {
            producing ??= node.ProduceAsync(Enumerable.Range(0, 500).Select(static at => OpenNode.Record("live", at)));
            if (name == "records")
            {
                Assert.InRange(data.AsArray().Count, 1, 50);
                shown.AddRange(data.Each("value.text"));
            }
            else if (data.At("scanned") == "500")
            {
                Assert.Equal(500, shown.Distinct().Count() + (int)data["skipped"]!);
                break;
            }
        }

        await producing!;
        Assert.Contains("v499", shown);
        Assert.DoesNotContain("v-1", shown);
    }

    [Fact]
    public async Task Streams_are_limited_and_closing_one_makes_room()
    {
        await node.Cluster.CreateTopicAsync("limited");
        await using Served console = new(Served.OptionsFor(node.Cluster));
        using Browser browser = await console.OpenAsync();
        HttpResponseMessage[] open = await Task.WhenAll(Enumerable.Range(0, StreamLimiter.StreamsPerUserMax)
            .Select(_ => browser.SendAsync("records/follow?topic=limited")));
        Assert.Equal("429 limit", await browser.ErrorAsync("records/search?topic=limited"));
        Assert.Equal("429 limit", await browser.ErrorAsync("records/export?topic=limited"));
        Array.ForEach(open, static response => response.Dispose());
        for (int tries = 0; await browser.ErrorAsync("records/search?topic=limited") != "200"; tries++)
        {
            Assert.True(tries < 600);
            await Task.Delay(100);
        }
    }

    [Fact]
    public async Task Contents_stay_exact_and_stay_text()
    {
        await node.Cluster.CreateTopicAsync("exact");
        const string Json = "{\"id\":9223372036854775807,\"a\":\"<script>\"}";
        await Browser.PostAsync("records/produce", new { topic = "exact", key = "=SUM(A1)", value = Json });
        await Browser.PostAsync("records/produce", new
        {
            topic = "exact",
            key = "9007199254740993",
            keyFormat = "int64",
            value = "00 ff",
            valueFormat = "hex",
        });
        await Browser.PostAsync("records/produce", new { topic = "exact", value = "a" + new string('é', 20_000) });

        JsonNode records = (await Browser.GetAsync("records?topic=exact&keyFormat=int64"))["records"]!;
        Assert.Equal(["a" + new string('é', 8191), "00ff", Json], records.Each("value.text"));
        Assert.Equal(["text", "hex", "json"], records.Each("value.format"));
        Assert.Equal("9007199254740993", records.At("1.key.text"));
        Assert.Equal(
            "false", (await Browser.GetAsync("record?topic=exact&partition=0&offset=2")).At("value.truncated"));
        Assert.Equal([0, 255], await Browser.Http.GetByteArrayAsync("api/record/raw?topic=exact&partition=0&offset=1"));
        Assert.Contains(
            ",\"'=SUM(A1)\",", await Browser.Http.GetStringAsync("api/records/export?topic=exact&format=csv"));
        Assert.Equal(
            3, (await Browser.Http.GetStringAsync("api/records/export?topic=exact"))
                .Count(static item => item == '\n'));

        await Browser.PostAsync("topics/empty", new { name = "exact", confirm = "exact" });
        Assert.Equal("404 not-found", await Browser.ErrorAsync("record?topic=exact&partition=0&offset=2"));
    }

    [Theory]
    [InlineData("records?topic=missing", "404 not-found")]
    [InlineData("records/follow?topic=missing", "404 not-found")]
    [InlineData("records?topic=a%20b", "400 invalid")]
    [InlineData("records?topic=mistakes&partition=1", "400 invalid")]
    [InlineData("records?topic=mistakes&cursor=_w", "400 invalid")]
    [InlineData("records?topic=mistakes&limit=501", "400 invalid")]
    [InlineData("records/search?topic=mistakes&key=z&keyFormat=hex", "400 invalid")]
    [InlineData("topics?sort=colour", "400 invalid")]
    [InlineData("group?id=missing", "404 not-found")]
    public async Task Mistakes_get_an_error(string route, string expected)
    {
        await Browser.ErrorAsync("topics/create", new { name = "mistakes", partitions = 1 });
        Assert.Equal(expected, await Browser.ErrorAsync(route));
    }
}
