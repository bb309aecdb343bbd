using System.Buffers;
using System.Diagnostics;
using System.Text.Json;

namespace Barnabas.WebConsole;

/// <summary>
/// Sends the matches of all partitions as a file. A file has no place for a warning, so it first finds out which
/// records it will have, and whether those are all: that is then in its name and its headers. Used once.
/// </summary>
internal sealed class RecordExport(ApiCall call, TopicReader reader, RecordMatcher matcher, RecordRenderer renderer)
{
    private const int RecordsMax = 1_000_000;
    private const int PortionRecordsMax = 1000;

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly string _format = call.Query.Choice("format", "jsonl", "csv");
    private readonly int _limit = call.Query.OptionalInt32("limit", 1, RecordsMax) ?? 10_000;
    private readonly bool _takesNewest = call.Query.Choice("from", "oldest", "newest") == "newest";
    private bool _hasBegun;

    public async Task RunAsync()
    {
        (SortedDictionary<int, OffsetRange> ranges, string? problem) =
            await SelectAsync(await reader.RangesAsync(matcher.Filter.Since));

        // The name of the file is settled now, and could not say that records are missing.
        reader.RefuseGaps();
        RecordCollector collector = new(matcher);
        foreach ((int partition, OffsetRange whole) in ranges)
        {
            OffsetRange range = whole;
            while (range.Length > 0 && await collector.StepAsync(partition, range, PortionRecordsMax) is { } next)
            {
                range = range with { Start = next };
                await WriteAsync(collector.Found, problem);
            }
        }

        // Another replica may have become the leader meanwhile.
        if (problem is null && await matcher.Gaps.ExplainAsync(call.Cancellation) is [var gap, ..])
        {
            throw new ApiException(ApiError.Unavailable, gap);
        }

        await WriteAsync([], problem);
    }

    /// <summary>The ranges whose matches are exported, and why those are not all; null if they are.</summary>
    private async Task<(SortedDictionary<int, OffsetRange>, string?)> SelectAsync(
        SortedDictionary<int, OffsetRange> all)
    {
        SortedDictionary<int, OffsetRange> chosen = [];
        RecordSearch search = new(reader, matcher, Cursor.AtEnd(reader, _takesNewest), _limit)
        {
            LooksBeyondLimit = true,
            Found = (partition, offset) => chosen[partition] = chosen.TryGetValue(partition, out OffsetRange range)
                ? new OffsetRange(Math.Min(range.Start, offset), Math.Max(range.End, offset + 1))
                : new OffsetRange(offset, offset + 1),
        };
        ScanProgress result = search.Result(await search.RunAsync(all, call.Cancellation));
        string warnings = string.Join(' ', result.Warnings);
        return (chosen, result.Outcome switch
        {
            SearchOutcome.Complete => null,
            SearchOutcome.TimedOut => throw TookTooLong(),
            SearchOutcome.LimitReached =>
                $"More records match. These are the {(_takesNewest ? "newest" : "oldest")} {_limit}. {warnings}"
                    .TrimEnd(),
            _ => warnings,
        });
    }

    /// <summary>The response does not begin before the first fetch, whose error can then still be its status.</summary>
    private async Task WriteAsync(List<StoredRecord> records, string? shortage)
    {
        if (reader.Warnings is [var problem, ..])
        {
            throw new ApiException(ApiError.Unavailable, problem);
        }

        if (Stopwatch.GetElapsedTime(_began) > 2 * RecordSearch.TimeMax)
        {
            throw TookTooLong();
        }

        if (!_hasBegun)
        {
            _hasBegun = true;
            bool isCsv = _format == "csv";
            Download.Begin(call.Response, isCsv ? Download.Csv : "application/jsonl", reader.Topic, _format, shortage);
            call.Response.Headers["X-Caveat"] = matcher.Gaps.Caveat;
            call.Response.BodyWriter.Write(isCsv ? "partition,offset,timestamp,key,value,headers\r\n"u8 : []);
        }

        foreach (StoredRecord record in records)
        {
            Write(call.Response.BodyWriter, record, await renderer.RenderAsync(record));
        }

        await call.Response.BodyWriter.FlushAsync(call.Cancellation);
    }

    private void Write(IBufferWriter<byte> output, StoredRecord record, RecordView view)
    {
        if (_format == "csv")
        {
            string headers =
                string.Join('\n', view.Headers.Select(static header => $"{header.Name}={header.Value?.Text}"));
            Download.WriteRow(
                output, record.Partition, record.Offset, record.Timestamp, Cell(view.Key), Cell(view.Value), headers);
            return;
        }

        using (Utf8JsonWriter json = new(output))
        {
            JsonSerializer.Serialize(json, view, ConsoleJson.Default.RecordView);
        }

        output.Write("\n"u8);
    }

    /// <summary>An ambiguous message gets its warning as a member, because programs rely on the columns.</summary>
    private static string? Cell(Payload? payload) =>
        payload is { Format: "protobuf", Error: { } warning, Text: ['{', .. var rest] }
            ? $"{{\"@warning\":\"{JsonEncodedText.Encode(warning)}\"{(rest == "}" ? "" : ",")}{rest}"
            : payload?.Text;

    private static ApiException TookTooLong() =>
        new(ApiError.Unavailable, "The export took too long. Narrow it by partition or time.");
}
