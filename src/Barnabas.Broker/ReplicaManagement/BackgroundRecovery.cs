using System.Collections.Concurrent;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Recovers logs on threads of their own while the broker serves its other partitions. Until a log is open, the broker
/// behaves as if it had no replica of that name, and elections that compare logs wait for it (I-52). Only from the
/// metadata mailbox, except for <see cref="Remaining"/> and <see cref="Pending"/>.
/// </summary>
internal sealed class BackgroundRecovery(
    IReplicaMetadata metadata,
    ReplicaLogReports reports,
    IScheduler scheduler,
    int threads,
    IMailbox mailbox,
    IBrokerEvents events,
    TimeProvider time)
{
    /// <summary>Logs are opened in batches, because each batch sends all reports to the controller again.</summary>
    private static readonly TimeSpan OpenInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The logs that are not open yet, with their topic ids.</summary>
    private readonly ConcurrentDictionary<TopicPartition, Uuid> _pending = new();

    /// <summary>Each thread holds one of them while it recovers a log.</summary>
    private readonly List<Lock> _working = [];

    // Guards the two collections below, which the threads share with the mailbox.
    private readonly Lock _gate = new();
    private readonly Queue<StoredReplica> _waiting = [];
    private List<(StoredReplica Replica, RecoveredLog? Log)> _recovered = [];

    private OpenTimer? _timer;
    private volatile int _remaining;

    /// <summary>
    /// Called with the replicas that are no longer pending, and whether their logs are open. The metadata may have
    /// changed in any way since the start.
    /// </summary>
    public Action<List<(StoredReplica Replica, bool IsOpen)>>? Finished { get; set; }

    /// <summary>The number of logs that are not open yet. From any thread.</summary>
    public int Remaining => _remaining;

    /// <summary>The logs that are not open yet. From any thread.</summary>
    public IEnumerable<TopicPartition> Pending =>
        _pending.Keys.OrderBy(static id => id.Topic, StringComparer.Ordinal).ThenBy(static id => id.Partition);

    /// <summary>
    /// True if an order must wait, because the files of this name must not be opened, created or deleted yet.
    /// </summary>
    public bool Postpones(TopicPartition id, Uuid topicId, PartitionImage state)
    {
        if (!_pending.TryGetValue(id, out Uuid stored))
        {
            return false;
        }

        if (stored == topicId)
        {
            reports.UpdateRecovering(new TopicIdPartition(topicId, id.Partition), state);
        }

        return true;
    }

    /// <summary>Recovers the logs in the given order. Called at most once.</summary>
    public void Start(List<StoredReplica> replicas)
    {
        foreach (StoredReplica replica in replicas)
        {
            _pending[replica.Id] = replica.TopicId;
            _waiting.Enqueue(replica);
        }

        _remaining = _pending.Count;
        for (int number = 0; number < Math.Min(threads, replicas.Count); number++)
        {
            _working.Add(new Lock());
            PostNext(scheduler.CreateBlockingMailbox($"recovery-{number}", threads: 1), _working[number]);
        }

        mailbox.Arm(_timer = new OpenTimer(this), OpenInterval);
        events.LogRecoveryChanged(
            $"Recovery continues in the background (logs left: {replicas.Count}). Each partition is served when its "
            + "log is ready");
    }

    /// <summary>Waits for the logs that are being recovered now; the others stay as they are. Blocks.</summary>
    public void Stop()
    {
        if (_timer is null)
        {
            return;
        }

        mailbox.Disarm(_timer);
        lock (_gate)
        {
            _waiting.Clear();
        }

        foreach (Lock working in _working)
        {
            lock (working)
            {
                // The thread has finished its last log.
            }
        }

        // They stay pending. Open logs are flushed, so that the next start need not check them again.
        _ = OpenRecovered();
    }

    private void PostNext(IMailbox thread, Lock working) => thread.Post(new ActionItem(() =>
    {
        lock (working)
        {
            if (TakeNext() is not { } replica)
            {
                return;
            }

            RecoveredLog? log =
                replica.Directory.Recover(replica.Id, replica.TopicId, replica.Config, time.UnixMilliseconds);
            lock (_gate)
            {
                _recovered.Add((replica, log));
            }
        }

        PostNext(thread, working);
    }));

    private StoredReplica? TakeNext()
    {
        lock (_gate)
        {
            return _waiting.TryDequeue(out StoredReplica? next) ? next : null;
        }
    }

    private void OnTimer()
    {
        List<(StoredReplica Replica, bool IsOpen)> finished = OpenRecovered();
        if (finished.Count > 0)
        {
            foreach ((StoredReplica replica, _) in finished)
            {
                _pending.TryRemove(replica.Id, out _);
                reports.Remove(new TopicIdPartition(replica.TopicId, replica.Id.Partition));
            }

            Finished?.Invoke(finished);
            _remaining = _pending.Count;
        }

        if (!_pending.IsEmpty)
        {
            mailbox.Arm(_timer!, OpenInterval);
        }
        else
        {
            events.LogRecoveryChanged("The recovery of logs has ended");
        }
    }

    private List<(StoredReplica Replica, bool IsOpen)> OpenRecovered()
    {
        List<(StoredReplica Replica, RecoveredLog? Log)> recovered;
        lock (_gate)
        {
            (recovered, _recovered) = (_recovered, []);
        }

        // With the configuration of now: under that of the start, retention might delete what must be kept.
        return recovered.ConvertAll(item => (
            item.Replica,
            item.Log is { } log
                && metadata.ConfigOf(item.Replica.Id.Topic) is { LacksStore: false } inForce
                && item.Replica.Directory.Open(log, inForce.Config).Log is not null));
    }

    private sealed class OpenTimer(BackgroundRecovery owner) : TimerItem
    {
        public override void Fire() => owner.OnTimer();
    }
}
