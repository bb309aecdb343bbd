using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Syncs the topic ids of new logs before their first records. Each log directory has its own thread, so that a hanging
/// disk holds up nothing else. From any thread.
/// </summary>
internal sealed class TopicIdSyncs(IScheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, IMailbox> _threads = new(StringComparer.Ordinal);
    private readonly HashSet<PartitionLog> _syncing = [];
    private volatile bool _isSyncing;

    /// <summary>
    /// True if a batch has to wait for <see cref="Start"/>. That lasts until the first sync has returned, even if a
    /// flush was faster: otherwise a retry and newer records could overtake the batch that waits for it.
    /// </summary>
    public bool MustWait(PartitionLog log) => !log.IsTopicIdDurable || (_isSyncing && IsSyncing(log));

    /// <param name="whenDone">Called on that thread, also after a failure, which the next append reports.</param>
    public void Start(PartitionLog log, Action whenDone)
    {
        if (!log.IsTopicIdDurable)
        {
            SetSyncing(log, isSyncing: true);
        }

        ThreadOf(log).Post(new ActionItem(() =>
        {
            try
            {
                log.PrepareAppend([]);
            }
            finally
            {
                SetSyncing(log, isSyncing: false);
                whenDone();
            }
        }));
    }

    private bool IsSyncing(PartitionLog log)
    {
        lock (_lock)
        {
            return _syncing.Contains(log);
        }
    }

    private void SetSyncing(PartitionLog log, bool isSyncing)
    {
        lock (_lock)
        {
            _ = isSyncing ? _syncing.Add(log) : _syncing.Remove(log);
            _isSyncing = _syncing.Count > 0;
        }
    }

    private IMailbox ThreadOf(PartitionLog log)
    {
        string folder = log.Identity.Directory;
        string directory = folder[..folder.LastIndexOf('/')];
        lock (_lock)
        {
            if (!_threads.TryGetValue(directory, out IMailbox? thread))
            {
                thread = scheduler.CreateBlockingMailbox($"topic-ids-{_threads.Count}", threads: 1);
                _threads.Add(directory, thread);
            }

            return thread;
        }
    }
}
