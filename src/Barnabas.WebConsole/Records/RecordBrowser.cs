using Barnabas.Client;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// Makes one page of a topic's records, merged by time across partitions. It first reads only offsets and timestamps
/// and then the records that it has chosen, so its memory does not grow with partitions times record size.
/// </summary>
internal sealed class RecordBrowser(ApiCall call, TopicReader reader, RecordRenderer renderer)
{
    /// <summary>The cursor of more would not fit into a URL.</summary>
    private const int PartitionsMax = 2000;

    private const int RecordsMax = 500;
    private const int Lanes = 4;

    private readonly int _limit = call.Query.OptionalInt32("limit", 1, RecordsMax) ?? 50;

    public async Task<RecordPage> ReadAsync()
    {
        if (reader.Partitions.Count > PartitionsMax)
        {
            throw ApiException.Invalid($"The topic has more than {PartitionsMax} partitions. Choose one, or search.");
        }

        SortedDictionary<int, OffsetRange> ranges = await reader.RangesAsync();
        Cursor cursor = await StartAsync();
        // A partition that was added after the cursor was made has only newer records.
        Side[] sides =
        [
            .. reader.Partitions.Select((partition, at) => new Side(
                partition,
                ranges.TryGetValue(partition, out OffsetRange range) ? range : null,
                cursor.Offsets.ElementAtOrDefault(at))),
        ];
        await Task.WhenAll(sides.Chunk((sides.Length + Lanes - 1) / Lanes).Select(async lane =>
        {
            PartitionScanner scanner = reader.NewScanner();
            foreach (Side side in lane)
            {
                await FindCandidatesAsync(scanner, side, cursor.IsBackward);
            }
        }));

        List<RecordView> records =
            await new RecordLoader(reader).RenderAsync(Merge(sides, cursor.IsBackward), renderer);
        if (!cursor.IsBackward)
        {
            records.Reverse();
        }

        return new RecordPage(
            records,
            sides.Any(static side => side.Low > side.Range?.Start)
                ? new Cursor(true, [.. sides.Select(static side => side.Low)]).ToString()
                : null,
            sides.Any(static side => side.High < side.Range?.End)
                ? new Cursor(false, [.. sides.Select(static side => side.High)]).ToString()
                : null,
            reader.Warnings);
    }

    private async Task<Cursor> StartAsync()
    {
        if (call.Query.OptionalText("cursor") is { } text)
        {
            return Cursor.Parse(text);
        }

        switch (call.Query.Choice("from", "newest", "oldest", "offset", "time"))
        {
            case "newest":
                return Cursor.AtEnd(reader, isNewest: true);
            case "oldest":
                return Cursor.AtEnd(reader, isNewest: false);
            case "offset":
                long offset = call.Query.Int64("offset");
                return new Cursor(false, [.. reader.Partitions.Select(_ => offset)]);
            default:
                Dictionary<int, long> found = await reader.OffsetsAsync(OffsetSpec.At(call.Query.Int64("time")));
                return new Cursor(false, [.. reader.Partitions.Select(partition =>
                    found.GetValueOrDefault(partition) is >= 0 and var first ? first : long.MaxValue)]);
        }
    }

    /// <summary>Finds the records of a partition that are nearest to the cursor, as many as fit on a page.</summary>
    private async Task FindCandidatesAsync(PartitionScanner scanner, Side side, bool isBackward)
    {
        if (side.Range is not { } range)
        {
            return;
        }

        if (!isBackward)
        {
            side.IsComplete = await reader.ReadAsync(
                scanner, side.Partition, range with { Start = side.High }, (in RecordBatch _, in Record record) =>
                {
                    side.Candidates.Enqueue((record.Offset.Value, record.Timestamp));
                    return side.Candidates.Count < _limit;
                }) && side.Candidates.Count < _limit;
            return;
        }

        // Compaction and transactions leave gaps between offsets: look further back until there are enough.
        long end = side.Low;
        for (long width = _limit; end > range.Start && side.Candidates.Count < _limit; width *= 4)
        {
            OffsetRange window = new(Math.Max(range.Start, end - width), end);
            Queue<(long, long)> last = new();
            if (!await reader.ReadAsync(scanner, side.Partition, window, KeepLast))
            {
                return;
            }

            MergeOrder.Append(side.Candidates, last);
            end = window.Start;

            bool KeepLast(in RecordBatch batch, in Record record)
            {
                last.Enqueue((record.Offset.Value, record.Timestamp));
                return last.Count <= _limit || last.TryDequeue(out _);
            }
        }

        side.IsComplete = side.Candidates.Count < _limit;
    }

    /// <summary>Takes the nearest records in time, and from each partition in the order of its offsets.</summary>
    private List<(int Partition, long Offset)> Merge(Side[] sides, bool isBackward)
    {
        List<(int, long)> chosen = [];
        while (chosen.Count < _limit && sides.Where(static side => side.Candidates.Count > 0).ToList() is [_, ..] open)
        {
            Side side = (isBackward ? open.MaxBy(Order) : open.MinBy(Order))!;
            long offset = side.Candidates.Dequeue().Offset;
            (side.Low, side.High) = (Math.Min(side.Low, offset), Math.Max(side.High, offset + 1));
            chosen.Add((side.Partition, offset));
        }

        // What remains of these are offsets without records, which need no further page.
        foreach (Side side in sides.Where(static side => side is { IsComplete: true, Candidates.Count: 0 }))
        {
            (side.Low, side.High) =
                isBackward ? (side.Range!.Value.Start, side.High) : (side.Low, side.Range!.Value.End);
        }

        return chosen;

        static (long, int) Order(Side side) => (side.Candidates.Peek().Timestamp, side.Partition);
    }

    internal sealed record RecordPage(
        IReadOnlyList<RecordView> Records, string? Older, string? Newer, IReadOnlyList<string> Warnings);

    /// <summary>The share of one partition in the page.</summary>
    /// <param name="range">Null if its leader does not answer.</param>
    private sealed class Side(int partition, OffsetRange? range, long offset)
    {
        public int Partition => partition;

        public OffsetRange? Range => range;

        /// <summary>The first offset on the page.</summary>
        public long Low { get; set; } = range?.Clamp(offset) ?? offset;

        /// <summary>The offset after the page.</summary>
        public long High { get; set; } = range?.Clamp(offset) ?? offset;

        /// <summary>The nearest to the cursor first.</summary>
        public Queue<(long Offset, long Timestamp)> Candidates { get; } = new();

        /// <summary>There are no records beyond the candidates.</summary>
        public bool IsComplete { get; set; }
    }
}
