using System.Diagnostics;
using Barnabas.Client;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// Finds the positions of the matches among the records that a topic has at the start. The partitions are merged by
/// time, so the first matches are the newest or the oldest of the whole topic. It sends one fetch at a time, and so
/// keeps at most one processor busy. Used once.
/// </summary>
/// <param name="start">Where it begins, and in which direction it goes.</param>
internal sealed class RecordSearch(TopicReader reader, RecordMatcher matcher, Cursor start, int limit)
{
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(10);

    /// <summary>The positions that one read of each partition adds: of all together, and of one.</summary>
    private const int HeldMax = 200_000;

    private const int HeldOfPartitionMax = 10_000;

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly Dictionary<int, PartitionSearch> _partitions = [];
    private long _scanned;
    private long _total;
    private int _matches;
    private int _leftOut;
    private List<string> _gaps = [];

    /// <summary>Stops after the partitions in which the default partitioners put the key, if it is there.</summary>
    public bool TrustsPartitioners { get; init; }

    /// <summary>At the limit it looks for one more match, so that a result of just that size is complete.</summary>
    public bool LooksBeyondLimit { get; init; }

    /// <summary>Called after each fetch.</summary>
    public Func<RecordSearch, Task> Fetched { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Gets the partition and the offset of each match, in order.</summary>
    public required Action<int, long> Found { get; init; }

    public ScanProgress Progress => new(
        _scanned,
        _total,
        matcher.Scanner.Bytes,
        _matches,
        0,
        (long)Stopwatch.GetElapsedTime(_began).TotalMilliseconds);

    private bool IsOverdue => Stopwatch.GetElapsedTime(_began) > TimeMax;

    /// <param name="ranges">The result of <see cref="TopicReader.RangesAsync"/>.</param>
    public async Task<SearchOutcome> RunAsync(SortedDictionary<int, OffsetRange> ranges, CancellationToken cancellation)
    {
        SearchOutcome outcome = await SearchAsync(ranges);
        if (outcome == SearchOutcome.Complete && matcher.Filter.Since is not null)
        {
            await reader.FindGapsBeforeAsync(ranges, matcher.Gaps);
        }

        _gaps = await matcher.Gaps.ExplainAsync(cancellation);
        return outcome;
    }

    /// <summary>The last report. A search is not complete if records are missing or could not be read.</summary>
    public ScanProgress Result(SearchOutcome outcome)
    {
        List<string> warnings = [.. _gaps, .. matcher.Warnings];
        Cursor next = start with
        {
            Offsets =
            [
                .. reader.Partitions.Select((partition, at) =>
                    _partitions.GetValueOrDefault(partition)?.Position ?? start.Offsets.ElementAtOrDefault(at)),
            ],
        };
        return Progress with
        {
            Outcome = outcome == SearchOutcome.Complete && warnings is not [] ? SearchOutcome.Unreadable : outcome,
            PartitionsLeftOut = _leftOut,
            Warnings = warnings,
            Caveat = matcher.Gaps.Caveat,
            Next = outcome is SearchOutcome.LimitReached or SearchOutcome.TimedOut
                && next.ToString() is { Length: <= Cursor.LengthMax } text ? text : null,
        };
    }

    private async Task<SearchOutcome> SearchAsync(SortedDictionary<int, OffsetRange> ranges)
    {
        int keepMax = Math.Clamp(HeldMax / reader.Partitions.Count, 1, Math.Min(limit + 1, HeldOfPartitionMax));
        foreach ((int at, int partition) in reader.Partitions.Index())
        {
            if (ranges.TryGetValue(partition, out OffsetRange range))
            {
                long from = range.Clamp(start.Offsets.ElementAtOrDefault(at));
                range = start.IsBackward ? range with { End = from } : range with { Start = from };
                _partitions[partition] = new PartitionSearch(partition, range, start.IsBackward, keepMax);
                _total += range.Length;
            }
        }

        int[] likely = LikelyPartitions();
        ILookup<bool, PartitionSearch> open = _partitions.Values
            .Where(static search => !search.IsExhausted)
            .ToLookup(search => likely.Contains(search.Partition));
        SearchOutcome? stop = await MergeAsync(open[true]);
        if (open[false].Any() && (stop is not null || _matches > 0))
        {
            _leftOut = open[false].Count();
            return stop ?? SearchOutcome.KeyPartitionsOnly;
        }

        return stop ?? await MergeAsync(open[false]) ?? SearchOutcome.Complete;
    }

    /// <summary>Null if it has reached the end of these partitions.</summary>
    private async Task<SearchOutcome?> MergeAsync(IEnumerable<PartitionSearch> partitions)
    {
        PriorityQueue<PartitionSearch, (long, long, int)> queue =
            new(partitions.Select(search => (search, Order(search))));
        while (queue.TryDequeue(out PartitionSearch? next, out _))
        {
            if (_matches == limit && (next.HasMatch || !LooksBeyondLimit))
            {
                return SearchOutcome.LimitReached;
            }

            if (!next.NeedsRead)
            {
                Found(next.Partition, next.Take());
                _matches++;
            }
            else if (IsOverdue)
            {
                return SearchOutcome.TimedOut;
            }
            else
            {
                long before = next.Scanned;
                await next.ReadAsync(matcher, GoesOnAsync);
                _scanned += next.Scanned - before;
            }

            if (next.HasMatch || next.NeedsRead)
            {
                queue.Enqueue(next, Order(next));
            }
        }

        return null;
    }

    /// <summary>Partitions take turns with records of the same time.</summary>
    private (long, long, int) Order(PartitionSearch search) =>
        (start.IsBackward ? ~search.NextTime : search.NextTime, search.Taken, search.Partition);

    private async Task<bool> GoesOnAsync()
    {
        await Fetched(this);
        return !IsOverdue;
    }

    /// <summary>Where the default partitioners of the Java client and of librdkafka put the key.</summary>
    private int[] LikelyPartitions() => TrustsPartitioners && matcher.Filter.ExactKey is { } key
        ? [Murmur2.Partition(key, reader.PartitionCount), (int)(Crc32.Compute(key) % (uint)reader.PartitionCount)]
        : [];
}
