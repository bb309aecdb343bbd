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

    /// <param name="whenDone">Called on that thread, also after a failure, which the next append reports.</param>
    public void Start(PartitionLog log, Action whenDone) => ThreadOf(log).Post(new ActionItem(() =>
    {
        try
        {
            log.PrepareAppend([]);
        }
        finally
        {
            whenDone();
        }
    }));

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
