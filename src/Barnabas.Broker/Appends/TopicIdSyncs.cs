using System.Diagnostics.CodeAnalysis;

using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Syncs the topic ids of new logs before their first records. Each log directory has its own threads, so that a
/// hanging disk holds up nothing else. From any thread.
/// </summary>
/// <remarks>
/// A connection is not read while one of its batches waits, so its other partitions wait too. To keep that short,
/// syncs run in parallel, which lets the file system combine them, and idle threads sync the other new logs in advance.
/// </remarks>
internal sealed class TopicIdSyncs(IScheduler scheduler, LogDirectories directories)
{
    private const int ThreadsOfDirectoryMax = 8;

    private readonly Lock _lock = new();
    private readonly Dictionary<LogDirectory, SyncQueue> _queues = [];
    private readonly Dictionary<PartitionLog, List<Action>> _waiters = [];
    private volatile bool _hasWaiters;
    private int _threads;

    /// <summary>
    /// True if a batch has to wait for <see cref="Start"/>. That lasts until the first sync has returned, even if a
    /// flush was faster: otherwise a retry and newer records could overtake the batch that waits for it.
    /// </summary>
    public bool MustWait(PartitionLog log) => !log.IsTopicIdDurable || (_hasWaiters && HasWaiters(log));

    /// <param name="whenDone">
    /// Called on any thread, also after a failure, which the next append reports. In order for each log.
    /// </param>
    public void Start(PartitionLog log, Action whenDone)
    {
        lock (_lock)
        {
            if (_waiters.TryGetValue(log, out List<Action>? waiters))
            {
                waiters.Add(whenDone);
                return;
            }

            if (!log.IsTopicIdDurable)
            {
                _waiters.Add(log, [whenDone]);
                _hasWaiters = true;
                SyncQueue queue = QueueOf(directories.Holding(log)!);
                queue.Awaited.Enqueue(log);
                Dispatch(queue);
                return;
            }
        }

        whenDone();
    }

    private bool HasWaiters(PartitionLog log)
    {
        lock (_lock)
        {
            return _waiters.ContainsKey(log);
        }
    }

    private SyncQueue QueueOf(LogDirectory directory)
    {
        if (!_queues.TryGetValue(directory, out SyncQueue? queue))
        {
            queue = new SyncQueue(directory);
            _queues.Add(directory, queue);
        }

        return queue;
    }

    /// <summary>Gives each idle thread a log. Under the lock.</summary>
    private void Dispatch(SyncQueue queue)
    {
        while (queue.Running < ThreadsOfDirectoryMax && queue.TryTake(out PartitionLog? log, out bool isAwaited))
        {
            IMailbox thread = queue.Idle.TryPop(out IMailbox? idle)
                ? idle
                : scheduler.CreateBlockingMailbox($"topic-ids-{_threads++}", threads: 1);
            queue.Running++;
            thread.Post(new ActionItem(() => Sync(queue, thread, log, isAwaited)));
        }
    }

    private void Sync(SyncQueue queue, IMailbox thread, PartitionLog log, bool isAwaited)
    {
        try
        {
            log.PrepareAppend([]);
        }
        finally
        {
            List<Action>? waiters = null;
            lock (_lock)
            {
                if (isAwaited)
                {
                    _waiters.Remove(log, out waiters);
                    _hasWaiters = _waiters.Count > 0;
                }

                queue.Running--;
                queue.Idle.Push(thread);
            }

            waiters?.ForEach(static whenDone => whenDone());
            GoOn(queue, looksAhead: isAwaited && log.IsTopicIdDurable);
        }
    }

    private void GoOn(SyncQueue queue, bool looksAhead)
    {
        lock (_lock)
        {
            if (looksAhead && queue.Awaited.Count == 0 && queue.InAdvance.Count == 0)
            {
                queue.InAdvance = new(queue.Directory.LogsWithUnsyncedTopicId());
            }

            Dispatch(queue);
        }
    }

    /// <summary>The logs and threads of one directory. Under the lock.</summary>
    private sealed class SyncQueue(LogDirectory directory)
    {
        public LogDirectory Directory => directory;

        public Queue<PartitionLog> Awaited { get; } = new();

        public Queue<PartitionLog> InAdvance { get; set; } = new();

        public Stack<IMailbox> Idle { get; } = new();

        public int Running { get; set; }

        public bool TryTake([NotNullWhen(true)] out PartitionLog? log, out bool isAwaited)
        {
            isAwaited = Awaited.TryDequeue(out log);
            return log is not null || InAdvance.TryDequeue(out log);
        }
    }
}
