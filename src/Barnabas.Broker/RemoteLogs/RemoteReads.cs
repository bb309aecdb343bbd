using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// The reads from remote storage that are running or have just ended. They belong to no request: if a fetch times out,
/// the next one gets the result.
/// </summary>
internal sealed class RemoteReads : IRemoteReads
{
    /// <summary>Of one read, unless its first batch is larger.</summary>
    private const int ReadBytesMax = 4 << 20;

    /// <summary>Of all reads, until their records are sent.</summary>
    private const long MemoryBytesMax = 256 << 20;

    private const int LoadsPerPartitionMax = 64;

    private static readonly TimeSpan RecordsKept = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly TieringContext _context;
    private readonly RemoteMetadataTopic _metadata;
    private readonly Lock _lock = new();
    private readonly Dictionary<Partition, List<Load>> _loads = [];
    private readonly HashSet<Partition> _deferred = [];
    private readonly ActionItem _schedule;
    private long _memoryBytes;

    public RemoteReads(TieringContext context, RemoteMetadataTopic metadata)
    {
        (_context, _metadata) = (context, metadata);
        Workers = context.CreateWorkers("remote-read", TieringKeys.ReaderThreads);
        ActionTimer timer = new(Sweep);
        _schedule = new(() =>
        {
            if (!timer.IsArmed)
            {
                context.Mailbox.Arm(timer, RetryInterval);
            }
        });
    }

    public RemoteWorkers Workers { get; }

    public TimeSpan FetchWaitMax => TimeSpan.FromMilliseconds(_context.Value(TieringKeys.FetchMaxWaitMs));

    /// <summary>The reads that are queued or running.</summary>
    public int Unfinished
    {
        get
        {
            lock (_lock)
            {
                return _loads.Values.Sum(
                    static loads => loads.Count(static load => load.Expiry == MonotonicTime.Never));
            }
        }
    }

    private bool IsQueueFull => Workers.Waiting >= _context.Value(TieringKeys.PendingReadsMax);

    public RemoteFetch Read(
        Partition partition, Offset from, int maxBytes, FetchIsolation isolation, bool atLeastOneBatch)
    {
        if (from >= partition.ReadLimit(isolation) || (maxBytes <= 0 && !atLeastOneBatch))
        {
            return new(RemoteFetchState.Complete);
        }

        Load wanted = new(partition.Leadership.Epoch, isolation, from);
        lock (_lock)
        {
            if (!_loads.TryGetValue(partition, out List<Load>? loads))
            {
                _loads[partition] = loads = [];
                _context.Mailbox.Post(_schedule);
            }

            if (loads.Find(load => load.Serves(wanted)) is { } found)
            {
                return found.Take(from, maxBytes, atLeastOneBatch);
            }

            // Its reader has moved on.
            Drop(loads, load => load.Records?.End == from);
            if (loads.Count >= LoadsPerPartitionMax
                || Volatile.Read(ref _memoryBytes) >= MemoryBytesMax
                || IsQueueFull
                || _context.FetchQuota.IsExceeded(_context.Now)
                || ReaderOf(partition) is not { } reader)
            {
                _deferred.Add(partition);
                return new(RemoteFetchState.Deferred);
            }

            int bytes = Math.Clamp(maxBytes, 1, ReadBytesMax);
            Interlocked.Add(ref _memoryBytes, bytes);
            loads.Add(wanted);
            Workers.Post(() => Run(partition, reader, wanted, bytes));
            return new(RemoteFetchState.Loading);
        }
    }

    public void FindOffset(Partition partition, long timestamp, int timeoutMs, Action<TimestampOffset> done)
    {
        TimestampOffset failed = TimestampOffset.None with { Error = ErrorCode.KafkaStorageError };
        if (IsQueueFull || ReaderOf(partition) is not { } reader)
        {
            done(failed with { Error = ErrorCode.ReplicaNotAvailable });
            return;
        }

        IMailbox mailbox = _context.Mailbox;
        RemoteCounters counters = _context.Counters;
        counters.SearchesStarted.Increment();
        ActionTimer deadline = new(() =>
        {
            counters.SearchesEnded.Increment();
            counters.SearchesExpired.Increment();
            done(failed with { Error = ErrorCode.RequestTimedOut });
        });
        TimeSpan timeout =
            timeoutMs > 0 ? TimeSpan.FromMilliseconds(timeoutMs) : _context.Duration(TieringKeys.ListOffsetsTimeoutMs);
        mailbox.Post(new ActionItem(() => mailbox.Arm(deadline, timeout)));
        TimestampOffset found = failed;
        Workers.Run(() => found = reader.FindOffset(timestamp, _context.Codecs), problem =>
        {
            if (problem is not null)
            {
                _context.Report("search", $"{partition.Id}", problem);
            }

            if (deadline.IsArmed)
            {
                mailbox.Disarm(deadline);
                counters.SearchesEnded.Increment();
                done(found);
            }
        });
    }

    private static void Drop(List<Load> loads, Predicate<Load> isOver)
    {
        loads.FindAll(isOver).ForEach(static load => load.Shared?.Release());
        loads.RemoveAll(isOver);
    }

    private RemoteLogReader? ReaderOf(Partition partition) =>
        _metadata.Find(partition.Id.Topic, new(partition.TopicId, partition.Id.Partition)) is { } segments
            ? new(_context.Store, segments, partition.Log)
            : null;

    private void Run(Partition partition, RemoteLogReader reader, Load load, int bytes)
    {
        RemoteBatches? records = null;
        string? problem = null;
        MonotonicTime began = _context.Now;
        try
        {
            _context.Counters.Add(partition.Id.Topic, RemoteCount.RemoteFetchRequests);
            records = reader.Read(
                load.From, partition.ReadLimit(load.Isolation), bytes, load.Isolation == FetchIsolation.Committed);
        }
        catch (StoreException failure)
        {
            problem = failure.Message;
            if (load.From >= partition.Log.LogStartOffset)
            {
                _context.Counters.Add(partition.Id.Topic, RemoteCount.RemoteFetchErrors);
                _context.Report("read", $"{partition.Id}", problem);
            }
        }

        _context.Counters.ReadTimes.Record((long)(_context.Now - began).TotalMicroseconds);
        long size = records?.Length ?? 0;
        long held = records?.Capacity ?? 0;
        Interlocked.Add(ref _memoryBytes, held - bytes);
        records?.Freed = () => Interlocked.Add(ref _memoryBytes, -held);
        _context.FetchQuota.Record(size, _context.Now);
        _context.Counters.Add(partition.Id.Topic, RemoteCount.RemoteFetchBytes, size);
        lock (_lock)
        {
            (load.Shared, load.Problem) = (records is null ? null : new SharedDiskFile(records), problem);
            load.Expiry = _context.Now + (records is null ? RetryInterval : RecordsKept);
        }

        partition.NotifyWaiters();
    }

    private void Sweep()
    {
        Partition[] deferred;
        MonotonicTime now = _context.Now;
        lock (_lock)
        {
            bool isFull = Volatile.Read(ref _memoryBytes) >= MemoryBytesMax;
            foreach ((Partition partition, List<Load> loads) in _loads)
            {
                bool needsRoom = isFull || loads.Count >= LoadsPerPartitionMax;
                Drop(loads, load => load.Expiry <= now || (needsRoom && load.WasTaken));
                if (loads.Count == 0)
                {
                    _loads.Remove(partition);
                }
            }

            deferred = [.. _deferred];
            _deferred.Clear();
            if (_loads.Count > 0)
            {
                _schedule.Run();
            }
        }

        Array.ForEach(deferred, static partition => partition.NotifyWaiters());
    }

    /// <summary>Guarded by the lock.</summary>
    private sealed record Load(LeaderEpoch Epoch, FetchIsolation Isolation, Offset From)
    {
        /// <summary>Never while it runs.</summary>
        public MonotonicTime Expiry { get; set; } = MonotonicTime.Never;

        public SharedDiskFile? Shared { get; set; }

        public string? Problem { get; set; }

        public bool WasTaken { get; private set; }

        public RemoteBatches? Records => (RemoteBatches?)Shared?.File;

        public bool Serves(Load other) => (Epoch, Isolation) == (other.Epoch, other.Isolation)
            && (From == other.From || (From < other.From && other.From < Records?.End));

        public RemoteFetch Take(Offset from, int maxBytes, bool atLeastOneBatch)
        {
            if (Expiry == MonotonicTime.Never)
            {
                return new(RemoteFetchState.Loading);
            }

            WasTaken = true;
            LogRead read = Problem is null
                ? Records?.Slice(Shared!, from, maxBytes, atLeastOneBatch) ?? default
                : LogRead.Failed(ErrorCode.KafkaStorageError, Problem);
            // A consumer would apply an earlier abort to the producer's next transaction.
            return new(RemoteFetchState.Complete, read,
                Records?.Aborted?.FindAll(transaction => transaction.LastOffset >= from));
        }
    }
}
