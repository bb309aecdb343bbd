using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage;

/// <summary>
/// Compacts the logs whose <c>cleanup.policy</c> contains <c>compact</c>, the dirtiest first. From any thread.
/// </summary>
/// <remarks>
/// If the disk is full, a log is left as it is and tried again later; other disk failures take the directory offline. A
/// log with damaged records is not compacted until the node restarts; it can still be read.
/// </remarks>
public sealed class LogCleaner
{
    private readonly LogDirectories _directories;
    private readonly IScheduler _scheduler;
    private readonly Lock _choosing = new();

    /// <summary>A lock of its own, because choosing a log reads the disk.</summary>
    private readonly Lock _configuring = new();
    private readonly HashSet<PartitionLog> _busy = [];

    /// <summary>Replaced as a whole under the lock for choosing, for which metrics must not wait.</summary>
    private volatile HashSet<PartitionLog> _uncleanable = [];
    private CleanerThread[] _threads = [];
    private LogCleanerOptions _options;
    private volatile bool _isStarted;
    private volatile bool _isStopped;
    private long _lastRunMs;
    private double _dirtiestRatio;
    private long _overdueMs;

    public LogCleaner(
        LogDirectories directories,
        LogServices services,
        TimeProvider time,
        IScheduler scheduler,
        LogCleanerOptions options)
    {
        _directories = directories;
        _scheduler = scheduler;
        _options = options;
        _lastRunMs = time.UnixMilliseconds;
        Services = services;
        Time = time;
    }

    /// <summary>Raised on a cleaner thread.</summary>
    public event Action<CompactionReport>? Compacted;

    /// <summary>
    /// Raised on a cleaner thread, once for each log that cannot be compacted and will therefore grow.
    /// </summary>
    public event Action<TopicPartition, string>? FoundUncleanable;

    /// <summary>
    /// Returns the offset below which all replicas have a log. Tombstones and transaction markers are only removed
    /// below it. Called for each compacted log whenever a thread looks for work. Null if there are no other replicas.
    /// </summary>
    public Func<PartitionLog, Offset>? ReplicatedTo { get; init; }

    /// <summary>The last compaction of each thread.</summary>
    public IReadOnlyList<CompactionReport> LastReports =>
        [.. Volatile.Read(ref _threads).Select(static thread => thread.LastReport).OfType<CompactionReport>()];

    /// <summary>The ratio of the dirtiest log when the cleaner last looked for work, from 0 to 1.</summary>
    public double DirtiestRatio => Volatile.Read(ref _dirtiestRatio);

    /// <summary>
    /// By how much any log exceeded <c>max.compaction.lag.ms</c> when the cleaner last looked for work.
    /// </summary>
    public TimeSpan Overdue => TimeSpan.FromMilliseconds(Volatile.Read(ref _overdueMs));

    /// <summary>When the cleaner last looked for work, in milliseconds since 1970.</summary>
    public long LastRunMs => Volatile.Read(ref _lastRunMs);

    internal LogServices Services { get; }

    internal TimeProvider Time { get; }

    internal CleanerThrottle Throttle { get; } = new();

    internal LogCleanerOptions Options => Volatile.Read(ref _options);

    /// <summary>Starts the threads. To be called once.</summary>
    public void Start()
    {
        _isStarted = true;
        Configure(Options);
    }

    /// <summary>
    /// Applies new options from the next compaction on. Surplus threads finish their current compaction.
    /// </summary>
    public void Configure(LogCleanerOptions options)
    {
        lock (_configuring)
        {
            Volatile.Write(ref _options, options);
            int wanted = Math.Max(1, options.Threads);
            if (!_isStarted || _isStopped || _threads.Length >= wanted)
            {
                return;
            }

            CleanerThread[] more = new CleanerThread[wanted - _threads.Length];
            for (int i = 0; i < more.Length; i++)
            {
                int number = _threads.Length + i;
                more[i] = new CleanerThread(
                    this, number, _scheduler.CreateBlockingMailbox($"log-cleaner-{number}", threads: 1));
            }

            Volatile.Write(ref _threads, [.. _threads, .. more]);
            Array.ForEach(more, static thread => thread.Start());
        }
    }

    /// <summary>
    /// Stops all threads, waiting for their current steps. Afterwards the cleaner does not use the disk.
    /// </summary>
    public void Stop()
    {
        _isStopped = true;
        Array.ForEach(Volatile.Read(ref _threads), static thread => thread.Stop());
    }

    /// <summary>The logs of a directory that cannot be compacted, and how many bytes of them are dirty.</summary>
    public (int Logs, long Bytes) UncleanableIn(LogDirectory directory)
    {
        HashSet<PartitionLog> uncleanable = _uncleanable;
        PartitionLog[] logs = uncleanable.Count == 0 ? [] : [.. directory.OpenLogs.Where(uncleanable.Contains)];
        return (logs.Length, logs.Sum(log => Look(log, directory, Time.UnixMilliseconds)?.Dirtiness.DirtyBytes ?? 0));
    }

    /// <summary>
    /// Chooses the log to compact next, and reserves it until <see cref="GiveBack"/>. Null if none is dirty enough.
    /// </summary>
    internal DirtyLog? Take()
    {
        lock (_choosing)
        {
            long now = Time.UnixMilliseconds;
            DirtyLog? chosen = null;
            double dirtiest = 0;
            long overdue = 0;
            foreach (LogDirectory directory in _directories.All)
            {
                foreach (PartitionLog log in directory.CompactedLogs)
                {
                    if (log.IsBeingCopied
                        || _busy.Contains(log)
                        || _uncleanable.Contains(log)
                        || Look(log, directory, now) is not { } dirty)
                    {
                        continue;
                    }

                    Offset? replicatedTo = ReplicatedTo?.Invoke(log);
                    double ratio = dirty.Dirtiness.Ratio;
                    dirtiest = Math.Max(dirtiest, ratio);
                    overdue = Math.Max(overdue, dirty.Dirtiness.OverdueMs);
                    if (dirty.Dirtiness.IsDue(log.Config) && (chosen is null || ratio > chosen.Dirtiness.Ratio))
                    {
                        chosen = dirty with { ReplicatedTo = replicatedTo };
                    }
                }
            }

            Volatile.Write(ref _lastRunMs, now);
            Volatile.Write(ref _dirtiestRatio, dirtiest);
            Volatile.Write(ref _overdueMs, overdue);
            if (chosen is not null)
            {
                _busy.Add(chosen.Log);
                chosen.Log.IsBeingCompacted = true;
            }

            return chosen;
        }
    }

    internal void GiveBack(PartitionLog log)
    {
        lock (_choosing)
        {
            _busy.Remove(log);
            log.IsBeingCompacted = false;
        }
    }

    internal void OnCompacted(CompactionReport report) => Compacted?.Invoke(report);

    internal void OnUncleanable(PartitionLog log, string reason)
    {
        lock (_choosing)
        {
            _uncleanable = [.. _uncleanable.Where(static known => known.OfflineReason is null), log];
        }

        FoundUncleanable?.Invoke(log.Partition, reason);
    }

    /// <summary>Null if the log is not to be compacted, has no inactive segment, or its disk hangs.</summary>
    private static DirtyLog? Look(PartitionLog log, LogDirectory directory, long nowMs)
    {
        LogConfig config = log.Config;
        Segment[] segments = log.Contents.Segments.All;
        if (!config.Append.IsCompacted || segments.Length == 1 || log.OfflineReason is not null || log.Hangs)
        {
            return null;
        }

        try
        {
            Offset? cleanedTo = directory.CleanedTo(log.Partition);
            var ages = new SegmentAge[segments.Length];
            for (int i = 0; i < ages.Length; i++)
            {
                Segment segment = segments[i];
                bool isLast = i == ages.Length - 1;
                Offset end = isLast ? log.LogEndOffset : segments[i + 1].BaseOffset;
                // The age of what is clean does not matter, and would have to be read.
                bool isDirty = !isLast && !(end <= cleanedTo);
                bool hasMax = config.MaxCompactionLagMs < long.MaxValue && isDirty;
                bool hasMin = config.MinCompactionLagMs > 0 && isDirty;
                ages[i] = new SegmentAge(
                    end,
                    segment.Size,
                    hasMax ? segment.Timestamps.ReadFirst() : RecordBatch.NoTimestamp,
                    hasMin ? segment.Timestamps.ReadMax() : RecordBatch.NoTimestamp);
            }

            return new DirtyLog(log, directory, config, Dirtiness.Of(
                ages,
                cleanedTo,
                log.LogStartOffset,
                Offset.Min(log.LastStableOffset, log.Flusher.RecoveryPointOfIndexes),
                config,
                nowMs));
        }
        catch (DiskException failure)
        {
            // If this is not the cause, the log was deleted meanwhile, or the next reader will report the failure.
            DeletedSegments.Notice(log.Contents.Segments.All, log.Health, failure);
            return null;
        }
    }
}
