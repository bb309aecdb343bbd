using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// Reads one topic for one request. It follows changes of leaders, and notes the partitions that it has to leave out.
/// Thread-safe if each thread has its own scanner.
/// </summary>
internal sealed class TopicReader
{
    private const int WarningsMax = 10;
    private const int AttemptsMax = 3;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    private readonly BrokerCalls _calls;
    private readonly bool _isCommitted;
    private readonly CancellationToken _cancellation;
    private readonly Lock _lock = new();
    private readonly SortedDictionary<int, string> _problems = [];
    private volatile ClusterSnapshot _cluster;
    private volatile bool _refusesGaps;

    private TopicReader(ApiCall call, Query query, string topic, ClusterSnapshot cluster)
    {
        (_calls, _cancellation, _cluster) = (call.Session.Calls, call.Cancellation, cluster);
        _isCommitted = query.Flag("committed");
        Topic = topic;
        PartitionCount = cluster.Topics[topic].Partitions.Count;
        Partitions = query.OptionalInt32("partition", 0, PartitionCount - 1) is { } only
            ? [only]
            : [.. Enumerable.Range(0, PartitionCount)];
    }

    public string Topic { get; }

    public int PartitionCount { get; }

    /// <summary>Those that the request is about.</summary>
    public IReadOnlyList<int> Partitions { get; }

    public List<string> Warnings
    {
        get
        {
            lock (_lock)
            {
                return _problems.Count <= WarningsMax
                    ? [.. _problems.Values]
                    : [.. _problems.Values.Take(WarningsMax), $"{_problems.Count} partitions could not be read."];
            }
        }
    }

    /// <summary>Opens what the parameters <c>topic</c>, <c>partition</c> and <c>committed</c> describe.</summary>
    public static async Task<TopicReader> OpenAsync(ApiCall call)
    {
        string topic = call.Query.Text("topic");
        return new(call, call.Query, topic, await call.Session.Calls.DescribeAsync(topic, call.Cancellation));
    }

    /// <summary>Opens all partitions of a topic, whatever the parameters say.</summary>
    public static async Task<TopicReader> OpenAsync(ApiCall call, string topic) =>
        new(call, Query.Empty, topic, await call.Session.Calls.DescribeAsync(topic, call.Cancellation));

    /// <summary>From now on a partition fails if records are deleted before they are read.</summary>
    public void RefuseGaps() => _refusesGaps = true;

    public void ForgetWarnings()
    {
        lock (_lock)
        {
            _problems.Clear();
        }
    }

    /// <summary>The error for a requested record that was not found.</summary>
    public ApiException Missing(int partition, long offset)
    {
        lock (_lock)
        {
            return _problems.TryGetValue(partition, out string? problem)
                ? new ApiException(ApiError.Unavailable, problem)
                : new ApiException(ApiError.NotFound, $"Partition {partition} has no record at offset {offset}.");
        }
    }

    /// <param name="gaps">Gets the offsets that the leaders skip.</param>
    public PartitionScanner NewScanner(ReadOnlyMemory<byte> needle = default, LogGaps? gaps = null) =>
        new(_calls, _isCommitted) { Needle = needle, FindsOutcomes = true, Skipped = gaps is null ? null : gaps.Add };

    public LogGaps NewGaps() => new(_calls, Topic, partition => LeaderOf(new TopicPartition(Topic, partition)));

    /// <summary>
    /// Looks for a gap just before each range. A search by time passes it, although its records may be new enough.
    /// </summary>
    public async Task FindGapsBeforeAsync(SortedDictionary<int, OffsetRange> ranges, LogGaps gaps)
    {
        long skippedTo = 0;
        PartitionScanner scanner =
            new(_calls, isCommitted: false) { FetchBytes = 1, Skipped = (_, skipped) => skippedTo = skipped.End };
        foreach ((int partition, long first) in await OffsetsAsync(OffsetSpec.Earliest))
        {
            // A binary search for the start of the gap. Without a gap, its first probe ends it.
            long end = ranges.TryGetValue(partition, out OffsetRange range) ? range.Start : first;
            (long low, long high) = (first, end);
            for (long probe = end - 1; low < high; probe = low + ((high - low) / 2))
            {
                skippedTo = 0;
                long? next = await StepAsync(scanner, partition, new(probe, end), static (in _, in _) => false);
                if (skippedTo == end)
                {
                    // The probe is inside the gap.
                    high = probe;
                }
                else if (next is null)
                {
                    // The partition cannot be read, so the search ends.
                    low = high;
                }
                else if (next != probe)
                {
                    low = probe + 1;
                }
            }

            if (high < end)
            {
                gaps.Add(partition, new OffsetRange(high, end));
            }
        }
    }

    /// <summary>The offsets that each partition has records between, or has them from a time on.</summary>
    public async Task<SortedDictionary<int, OffsetRange>> RangesAsync(long? since = null)
    {
        Task<Dictionary<int, long>> starting = OffsetsAsync(since is { } ms ? OffsetSpec.At(ms) : OffsetSpec.Earliest);
        Dictionary<int, long> ends = await OffsetsAsync(OffsetSpec.Latest);
        SortedDictionary<int, OffsetRange> ranges = [];
        foreach ((int partition, long start) in await starting)
        {
            if (ends.TryGetValue(partition, out long end))
            {
                ranges[partition] = new OffsetRange(start < 0 ? end : Math.Min(start, end), end);
            }
        }

        return ranges;
    }

    public async Task<Dictionary<int, long>> OffsetsAsync(OffsetSpec spec)
    {
        Dictionary<int, long> offsets = (await new OffsetQuestion(spec, _isCommitted)
            .SendAsync(_calls, Partitions.Select(index => new TopicPartition(Topic, index)), LeaderOf, _cancellation))
            .ToDictionary(static found => found.Key.Partition, static found => found.Value);
        foreach (int partition in Partitions.Where(partition => !offsets.ContainsKey(partition)))
        {
            Note(partition, $"Partition {partition} has no leader that answers.");
        }

        return offsets;
    }

    public async Task RefreshAsync() => _cluster = await _calls.DescribeAsync(Topic, _cancellation);

    /// <summary>Visits the records of a range until the visitor stops. False if the partition failed.</summary>
    public async Task<bool> ReadAsync(PartitionScanner scanner, int partition, OffsetRange range, RecordVisitor visit)
    {
        bool goesOn = true;
        long? next = range.Start;
        while (goesOn && next < range.End)
        {
            next = await StepAsync(scanner, partition, range with { Start = next.Value }, Visit);
        }

        return next is not null;

        bool Visit(in RecordBatch batch, in Record record) => goesOn = visit(batch, record);
    }

    /// <summary>One fetch. Returns the next offset, or null after noting why the partition cannot be read.</summary>
    public async Task<long?> StepAsync(PartitionScanner scanner, int partition, OffsetRange range, RecordVisitor visit)
    {
        TopicPartition name = new(Topic, partition);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                BrokerInfo leader = LeaderOf(name) ?? throw OffsetQuery.NoLeader(_cluster, name);
                return await scanner.StepAsync(leader, name, range.Start, range.End, visit, _cancellation);
            }
            catch (KafkaException failure) when (failure.ErrorCode == ErrorCode.OffsetOutOfRange)
            {
                // Retention has overtaken the reader, or the log was truncated.
                long start = (await OffsetQuestion.Start.SendAsync(_calls, [name], LeaderOf, _cancellation))
                    .GetValueOrDefault(name);
                return start <= range.Start ? Note(partition, failure.Message)
                    : _refusesGaps ? Note(partition, $"Records of partition {partition} were deleted meanwhile.")
                    : Math.Min(start, range.End);
            }
            catch (KafkaException failure) when (failure.IsRetriable || failure.ErrorCode == ErrorCode.CorruptMessage)
            {
                if (attempt == AttemptsMax || !failure.IsRetriable)
                {
                    return Note(partition, $"Partition {partition} was not read to its end: {failure.Message}");
                }
            }

            await Task.Delay(RetryPause, _cancellation);
            await RefreshAsync();
        }
    }

    private BrokerInfo? LeaderOf(TopicPartition partition)
    {
        ClusterSnapshot cluster = _cluster;
        return cluster.Brokers.GetValueOrDefault(cluster.Partition(partition)?.Leader ?? -1);
    }

    private long? Note(int partition, string problem)
    {
        lock (_lock)
        {
            _problems[partition] = ErrorText.Explain(problem);
            return null;
        }
    }
}
