using System.Diagnostics;
using Barnabas.Client;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// Searches the records that a topic has at the start, one partition after the other and one fetch at a time, so that
/// it keeps at most one processor busy. Used once.
/// </summary>
internal sealed class RecordSearch(TopicReader reader, RecordFilter filter, int limit, TimeSpan timeout)
{
    private const int PortionRecordsMax = 1000;

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly RecordCollector _collector = new(reader, filter);
    private long _scanned;
    private long _total;
    private int _matches;

    /// <summary>Goes on to the other partitions also after finding a key where partitioners put it.</summary>
    public bool ReadsAllPartitions { get; init; }

    public ScanProgress Progress => new(
        _scanned, _total, _collector.BytesRead, _matches, 0, (long)Stopwatch.GetElapsedTime(_began).TotalMilliseconds);

    /// <param name="take">Gets the matches of each fetch, also if there are none.</param>
    public async Task<ScanProgress> RunAsync(Func<List<StoredRecord>, Task> take)
    {
        SortedDictionary<int, OffsetRange> ranges = await reader.RangesAsync(filter.Since);
        _total = ranges.Values.Sum(static range => range.Length);
        int[] likely = [.. LikelyPartitions().Where(ranges.ContainsKey)];
        foreach (int partition in likely.Union(ranges.Keys))
        {
            OffsetRange range = ranges[partition];
            while (range.Length > 0 && await _collector
                .StepAsync(partition, range, Math.Min(limit - _matches, PortionRecordsMax)) is { } next)
            {
                _scanned += next - range.Start;
                _matches += _collector.Found.Count;
                range = range with { Start = next };
                await take(_collector.Found);
                if (_scanned < _total && (_matches == limit || Stopwatch.GetElapsedTime(_began) > timeout))
                {
                    return End(_matches == limit ? "limit" : "time");
                }
            }

            if (_matches > 0 && _scanned < _total && likely.Contains(partition) && !ReadsAllPartitions)
            {
                return End("key-partition");
            }
        }

        return End("end");
    }

    /// <summary>Where the default partitioners of the Java client and of librdkafka put the key.</summary>
    private int[] LikelyPartitions() => filter.Key is { } key
        ? [Murmur2.Partition(key, reader.PartitionCount), (int)(Crc32.Compute(key) % (uint)reader.PartitionCount)]
        : [];

    private ScanProgress End(string reason) => Progress with { Reason = reason, Warnings = reader.Warnings };
}
