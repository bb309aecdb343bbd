using System.Buffers;
using System.Diagnostics;
using System.Text.Json;
using Barnabas.Client;

namespace Barnabas.WebConsole;

/// <summary>Browsing, searching, following, exporting and producing records.</summary>
internal sealed class RecordsApi(SchemaCatalog schemas)
{
    private const int MatchesMax = 1000;
    private const int ExportedMax = 1_000_000;

    private static readonly TimeSpan SearchTimeMax = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(200);

    private readonly StreamLimiter _streams = new();

    public Route[] Routes =>
    [
        Route.Get("records", async call => await new RecordBrowser(
            call, await TopicReader.OpenAsync(call), Renderer(call, RecordRenderer.ListedBytesMax)).ReadAsync()),
        Route.Get("record", async call =>
            await Renderer(call, RecordRenderer.SingleBytesMax).RenderAsync(await FindAsync(call))),
        Route.Get("record/raw", RawAsync),
        Stream("records/search", call => EventStream.RunAsync(call, events => SearchAsync(call, events))),
        Stream("records/follow", call => EventStream.RunAsync(call, events => FollowAsync(call, events))),
        Stream("records/export", ExportAsync),
        Route.Post("records/produce", ProduceAsync),
    ];

    private Route Stream(string path, Func<ApiCall, Task> write) =>
        Route.Stream(path, call => _streams.RunAsync(call.Session, () => write(call)));

    private RecordRenderer Renderer(ApiCall call, int bytesMax) => new(call, schemas, bytesMax);

    private static async Task<StoredRecord> FindAsync(ApiCall call)
    {
        (int partition, long offset) = (call.Query.Int32("partition"), call.Query.Int64("offset"));
        TopicReader reader = await TopicReader.OpenAsync(call);
        RecordCollector collector = new(reader, filter: null);
        if ((await reader.RangesAsync()).TryGetValue(partition, out OffsetRange range)
            && offset >= range.Start && offset < range.End)
        {
            await collector.StepAsync(partition, new OffsetRange(offset, offset + 1), 1);
        }

        return collector.Found is [var record] ? record
            : reader.Warnings is [var problem, ..] ? throw new ApiException(ApiError.Unavailable, problem)
            : throw new ApiException(ApiError.NotFound, $"Partition {partition} has no record at offset {offset}.");
    }

    private static async Task<object?> RawAsync(ApiCall call)
    {
        string part = call.Query.Choice("part", "value", "key");
        StoredRecord record = await FindAsync(call);
        byte[] bytes = (part == "key" ? record.Key : record.Value)
            ?? throw new ApiException(ApiError.NotFound, $"The record has no {part}.");
        Download.Begin(
            call.Response,
            "application/octet-stream",
            $"{call.Query.Text("topic")}-{record.Partition}-{record.Offset}-{part}.bin");
        await call.Response.Body.WriteAsync(bytes, call.Cancellation);
        return null;
    }

    private static RecordSearch Search(ApiCall call, TopicReader reader, int limit) =>
        new(reader, new RecordFilter(call.Query), limit, SearchTimeMax)
        {
            ReadsAllPartitions = call.Query.Flag("allPartitions"),
        };

    private async Task SearchAsync(ApiCall call, EventStream events)
    {
        RecordRenderer renderer = Renderer(call, RecordRenderer.ListedBytesMax);
        RecordSearch search = Search(
            call, await TopicReader.OpenAsync(call), call.Query.OptionalInt32("limit", 1, MatchesMax) ?? 100);
        long? reported = null;
        await events.SendAsync("done", await search.RunAsync(async found =>
        {
            if (found.Count > 0)
            {
                List<RecordView> views = [];
                foreach (StoredRecord record in found)
                {
                    views.Add(await renderer.RenderAsync(record));
                }

                await events.SendAsync("records", views);
            }

            if (reported is not { } last || Stopwatch.GetElapsedTime(last) > ProgressInterval)
            {
                reported = Stopwatch.GetTimestamp();
                await events.SendAsync("progress", search.Progress);
            }
        }));
    }

    private async Task FollowAsync(ApiCall call, EventStream events) => await new RecordFollower(
        await TopicReader.OpenAsync(call), new RecordFilter(call.Query), Renderer(call, RecordRenderer.ListedBytesMax))
        .RunAsync(events, call.Cancellation);

    private async Task ExportAsync(ApiCall call)
    {
        string format = call.Query.Choice("format", "jsonl", "csv");
        RecordRenderer renderer = Renderer(call, int.MaxValue);
        TopicReader reader = await TopicReader.OpenAsync(call);
        RecordSearch search = Search(call, reader, call.Query.OptionalInt32("limit", 1, ExportedMax) ?? 10_000);
        Download.Begin(call.Response, format == "csv" ? Download.Csv : "application/jsonl", $"{reader.Topic}.{format}");
        bool needsHeading = format == "csv";
        ScanProgress end = await search.RunAsync(async found =>
        {
            RequireComplete(reader.Warnings);
            WriteHeading();
            foreach (StoredRecord record in found)
            {
                Write(call.Response.BodyWriter, format, record, await renderer.RenderAsync(record));
            }

            await call.Response.BodyWriter.FlushAsync(call.Cancellation);
        });
        RequireComplete(end.Reason == "time" ? ["The export took too long."] : end.Warnings);
        WriteHeading();

        // Not before the first fetch, whose error can still be the response.
        void WriteHeading()
        {
            call.Response.BodyWriter.Write(needsHeading ? "partition,offset,timestamp,key,value,headers\r\n"u8 : []);
            needsHeading = false;
        }

        // A file has no place for a warning.
        static void RequireComplete(IReadOnlyList<string> problems)
        {
            if (problems is [var first, ..])
            {
                throw new ApiException(ApiError.Unavailable, first);
            }
        }
    }

    private static void Write(IBufferWriter<byte> output, string format, StoredRecord record, RecordView view)
    {
        if (format == "csv")
        {
            string headers = string.Join('\n', view.Headers.Select(static one => $"{one.Name}={one.Value?.Text}"));
            Download.WriteRow(
                output, record.Partition, record.Offset, record.Timestamp, view.Key?.Text, view.Value?.Text, headers);
            return;
        }

        using (Utf8JsonWriter json = new(output))
        {
            JsonSerializer.Serialize(json, view, ConsoleJson.Default.RecordView);
        }

        output.Write("\n"u8);
    }

    private static async Task<object?> ProduceAsync(ApiCall call)
    {
        JsonBody body = call.Body;
        string topic = body.Text("topic");
        // This also keeps a mistyped name from creating a topic.
        int partitions =
            (await call.Session.Calls.DescribeAsync(topic, call.Cancellation)).Topics[topic].Partitions.Count;
        ProducerRecord record = new(topic)
        {
            Partition = body.OptionalInt32("partition", 0, partitions - 1),
            Key = PayloadFormat.Parse("key", body.OptionalText("key"), body.OptionalText("keyFormat")),
            Value = PayloadFormat.Parse("value", body.OptionalText("value"), body.OptionalText("valueFormat")),
            Headers =
                [.. body.Objects("headers")
                    .Select(static one => new RecordHeader(one.Text("name"), one.OptionalText("value")))],
        };
        call.Changes(topic);
        await using KafkaProducer producer = new(new ProducerOptions(call.Session.Options)
        {
            BlockMax = TimeSpan.FromSeconds(5),
            DeliveryTimeout = call.Session.Options.RequestTimeout + TimeSpan.FromSeconds(1),
        });
        RecordMetadata written = await producer.ProduceAsync(record, call.Cancellation);
        return new Produced(written.Partition.Partition, Exact.Of(written.Offset.Value));
    }

    internal sealed record Produced(int Partition, string Offset);
}
