namespace Barnabas.Coordination;

/// <summary>
/// Counters of a runtime, for metrics and health checks. Thread-safe.
/// </summary>
public sealed class CoordinatorCounters
{
    private readonly Lock _loading = new();
    private long _recordsReplayed;
    private long _recordsUnserved;
    private long _transactionalRecords;
    private long _loads;
    private long _loadTicks;
    private long _longestLoadTicks;

    public LoadFailures LoadFailures { get; } = new();

    /// <summary>Records replayed while loading.</summary>
    public long RecordsReplayed => Volatile.Read(ref _recordsReplayed);

    /// <summary>Skipped records of unsupported types (share and streams groups).</summary>
    public long RecordsUnserved => Volatile.Read(ref _recordsUnserved);

    /// <summary>Records of transactions found while loading.</summary>
    public long TransactionalRecords => Volatile.Read(ref _transactionalRecords);

    /// <summary><c>partition-load-time-max</c>: the longest load of a partition.</summary>
    public TimeSpan LongestLoad => new(Volatile.Read(ref _longestLoadTicks));

    /// <summary><c>partition-load-time-avg</c>; zero before the first load.</summary>
    public TimeSpan AverageLoad => new(Volatile.Read(ref _loadTicks) / Math.Max(1, Volatile.Read(ref _loads)));

    /// <summary>A partition was loaded in this time.</summary>
    internal void CountLoad(TimeSpan taken)
    {
        lock (_loading)
        {
            Volatile.Write(ref _loadTicks, _loadTicks + taken.Ticks);
            Volatile.Write(ref _longestLoadTicks, Math.Max(_longestLoadTicks, taken.Ticks));
            Volatile.Write(ref _loads, _loads + 1);
        }
    }

    internal void CountBatch(int replayed, int unserved, int transactional)
    {
        Interlocked.Add(ref _recordsReplayed, replayed);
        Interlocked.Add(ref _recordsUnserved, unserved);
        Interlocked.Add(ref _transactionalRecords, transactional);
    }
}
