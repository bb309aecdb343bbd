using System.Text;
using System.Text.Json.Nodes;
using Barnabas.Client;

namespace Barnabas.WebConsole.Tests;

/// <summary>Searches, exports and copies of records.</summary>
[Collection(nameof(OpenNode))]
public sealed class SearchTests(OpenNode node)
{
    private Browser Browser => node.Browser;

    [Theory]
    [InlineData("text=v", 1, 200)]
    [InlineData("where=value~00", 100, 4)]
    public async Task Pages_have_the_newest_matches_of_all_partitions(string filter, int every, int limit)
    {
        string topic = $"newest-{every}";
        await node.Cluster.CreateTopicAsync(topic, 4);
        Random random = new(1);
        await node.ProduceAsync(Enumerable.Range(1, 1000).Select(number =>
            OpenNode.Record(topic, number) with { Partition = random.Next(5) % 3, TimestampMs = number }));
        List<string?> found = [];
        for (string? cursor = ""; cursor is not null;)
        {
            (List<string?> values, JsonNode done) =
                await SearchAsync($"{topic}&{filter}&limit={limit}&cursor={cursor}");
            found.AddRange(values);
            cursor = done.At("next");
            Assert.Equal(cursor is null ? "true" : "false", done.At("complete"));
            await node.ProduceAsync([OpenNode.Record(topic, 9000)]);
        }

        Assert.Equal(Enumerable.Range(1, 1000 / every).Reverse().Select(at => $"v{at * every}"), found);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    public async Task A_record_with_an_old_timestamp_hides_no_newer_ones(int every)
    {
        string topic = $"late-{every}";
        await node.Cluster.CreateTopicAsync(topic, 2);
        await node.ProduceAsync(Enumerable.Range(1, 4600).Select(number => new ProducerRecord(topic)
        {
            Value = Encoding.UTF8.GetBytes($"{(number % every == 0 || number == 4600 ? "v" : "-")}{number}"),
            Partition = number / every % 2,
            TimestampMs = number == 4600 ? 0 : number,
        }));
        int[] newest = every == 1 ? [4599, 4600, 4598, 4597] : [4600, 4000, 3000, 2000];
        string?[] expected = [.. newest.Select(static number => $"v{number}")];

        Assert.Equal(expected, (await SearchAsync($"{topic}&text=v&limit=4")).Values);
        Assert.Contains(
            "4598", (await Browser.GetAsync($"records?topic={topic}&limit=4"))["records"].Each("timestamp"));
        string file = await Browser.Http.GetStringAsync($"api/records/export?topic={topic}&text=v&limit=4&from=newest");
        Assert.All(expected, value => Assert.Contains(value!, file));
    }

    [Fact]
    public async Task An_old_timestamp_at_the_start_of_a_window_hides_no_match()
    {
        await node.Cluster.CreateTopicAsync("window", 2);
        await node.ProduceAsync([Record(0, "hit 1", 1), Record(1, "hit 2", 2)]);
        await node.ProduceAsync([Record(1, "late", 0)]);
        await node.ProduceAsync(Enumerable.Range(3, 255).Select(static time => Record(1, "other", time)));

        Assert.Equal(["hit 2", "hit 1"], (await SearchAsync("window&text=hit")).Values);

        static ProducerRecord Record(int partition, string value, long time) =>
            new("window") { Partition = partition, Value = Encoding.UTF8.GetBytes(value), TimestampMs = time };
    }

    [Fact]
    public async Task An_export_covers_all_partitions_or_says_that_it_is_incomplete()
    {
        await node.Cluster.CreateTopicAsync("exported", 5);
        await node.ProduceAsync(Enumerable.Range(0, 20).Select(static number =>
            OpenNode.Record("exported", number % 4) with { Partition = number % 5, TimestampMs = number }));
        Assert.Equal("exported.jsonl: 1 5 9 13 17", await ExportAsync("key=k1"));
        Assert.Equal("exported.jsonl: 1 5 9 13 17", await ExportAsync("key=k1&limit=5"));
        Assert.Equal("exported-incomplete.jsonl: 0 1 2", await ExportAsync("limit=3"));
        Assert.Equal("exported-incomplete.jsonl: 13 17", await ExportAsync("key=k1&limit=2&from=newest"));

        async Task<string> ExportAsync(string filter)
        {
            using HttpResponseMessage response = await Browser.SendAsync($"records/export?topic=exported&{filter}");
            string name = response.Content.Headers.ContentDisposition!.FileName!.Trim('"');
            Assert.Equal(name.Contains('-', StringComparison.Ordinal), response.Headers.Contains("X-Incomplete"));
            IEnumerable<int> times = (await response.Content.ReadAsStringAsync()).TrimEnd().Split('\n')
                .Select(static line => int.Parse(JsonNode.Parse(line).At("timestamp")!, provider: null));
            return $"{name}: {string.Join(' ', times.Order())}";
        }
    }

    [Fact]
    public async Task An_export_fails_if_its_records_are_deleted_meanwhile()
    {
        // As hex, far more than the sockets buffer, so the export waits for this reader.
        byte[] value = [.. Enumerable.Repeat((byte)0xff, 200_000)];
        await node.Cluster.CreateTopicAsync("overtaken");
        await node.ProduceAsync(
            Enumerable.Range(0, 100).Select(_ => new ProducerRecord("overtaken") { Value = value }));
        using HttpResponseMessage response = await Browser.SendAsync("records/export?topic=overtaken&valueFormat=hex");
        response.EnsureSuccessStatusCode();
        await Browser.PostAsync("topics/empty", new { name = "overtaken", confirm = "overtaken" });
        await Assert.ThrowsAsync<HttpRequestException>(() => response.Content.CopyToAsync(Stream.Null));
    }

    [Fact]
    public async Task Fields_and_headers_are_filtered_with_or_without_case()
    {
        await node.Cluster.CreateTopicAsync("fields");
        string[] values =
        [
            """{"id":9007199254740993,"to":{"city":"K\u00f6ln"},"items":[{"n":1},{"n":20}]}""",
            """{"x":{"id":5},"id":9007199254740992,"to":{"city":"Bad Ems"},"a.b":true}""",
            "{not json}",
            new string('-', 4100) + "ÜBER",
        ];
        await node.ProduceAsync(values.Select(static (value, at) => new ProducerRecord("fields")
        {
            Value = Encoding.UTF8.GetBytes(value),
            Headers = at < 2 ? [new RecordHeader("try.count", $"{9 + at}")]
                : at == 2 ? [new RecordHeader("none", (byte[]?)null)]
                : null,
        }));
        foreach ((string where, string expected) in new[]
        {
            ("id = 9007199254740993", "0"), ("id=5", ""), ("value.to.city = köln", "0"), ("to.city ~ \"D e\"", "1"),
            ("items[*].n > 3", "0"), ("items.0.n > 3", ""), ("\"a.b\" = true", "1"), ("not id", "3 2"),
            ("header.try.count >= 9 and header.try.count != 9", "1"), ("value ~ über", "3"),
            ("to.city = 'Bad Ems'", "1"), ("$.x.id = 5", "1"), ("header.none", "2"), ("header.none = \"\"", ""),
        })
        {
            (List<string?> found, _) = await SearchAsync($"fields&ignoreCase=true&where={Uri.EscapeDataString(where)}");
            Assert.Equal(
                $"{where}: {expected}",
                $"{where}: {string.Join(' ', found.Select(value => Array.IndexOf(values, value)))}");
        }

        Assert.Empty((await SearchAsync("fields&text=bad+ems")).Values);
        Assert.Single((await SearchAsync("fields&text=bad+ems&ignoreCase=true")).Values);
        foreach (string where in new[]
        {
            "id =", "a b", "a[1", "\"a", "header", "a.", "a<>1", "a=>1", "a===1", "a=1%26%26b=2", "a=1||b=2", "a<1e30",
        })
        {
            Assert.Equal("400 invalid", await Browser.ErrorAsync($"records/search?topic=fields&where={where}"));
        }
    }

    [Theory]
    [InlineData("bom", "\uFEFF{\"id\":7}", 1, "true")]
    [InlineData("nan", """{"t":NaN,"id":7}""", 0, "false")]
    public async Task A_field_is_found_or_the_result_is_incomplete(string topic, string json, int count, string whole)
    {
        await node.Cluster.CreateTopicAsync(topic);
        await node.ProduceAsync([new ProducerRecord(topic) { Value = Encoding.UTF8.GetBytes(json) }]);
        (List<string?> found, JsonNode done) = await SearchAsync($"{topic}&where=id=7");
        Assert.Equal(count, found.Count);
        Assert.Equal(whole, done.At("complete"));
    }

    [Fact]
    public async Task A_resent_record_has_the_same_bytes()
    {
        await node.Cluster.CreateTopicAsync("letters");
        await node.Cluster.CreateTopicAsync("jobs");
        RecordHeader[] headers = [new("a", [255, 0]), new("a", (byte[]?)null), new("", "")];
        await node.ProduceAsync(
        [
            new("letters") { Key = new byte[] { 0xC3, 0 }, Value = Array.Empty<byte>(), Headers = headers },
            new("letters") { Key = Array.Empty<byte>() },
        ]);
        Assert.Equal("404 not-found", await Browser.ErrorAsync("records/resend", Body(0, 2)));
        JsonNode report = await Browser.PostAsync("records/resend", Body(1, 0));
        Assert.Equal(["0", "1"], report["records"].Each("toOffset"));
        JsonNode sent = (await Browser.GetAsync("records?topic=letters"))["records"]!;
        JsonNode copies = (await Browser.GetAsync("records?topic=jobs"))["records"]!;
        foreach (string part in new[] { "key", "value", "headers" })
        {
            Assert.Equal(sent.Each(part), copies.Each(part));
        }

        Assert.Equal(
            [255, 0],
            await Browser.Http.GetByteArrayAsync("api/record/raw?topic=jobs&partition=0&offset=0&part=header&index=0"));

        static object Body(params int[] offsets) =>
            new { topic = "letters", to = "jobs", records = offsets.Select(offset => new { partition = 0, offset }) };
    }

    private async Task<(List<string?> Values, JsonNode Done)> SearchAsync(string query)
    {
        var events = await Browser.EventsAsync($"records/search?topic={query}").ToListAsync();
        return (
            [.. events.Where(static entry => entry.Name == "records")
                .SelectMany(static entry => entry.Data.Each("value.text"))],
            events[^1].Data);
    }
}
