using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// The replicas that have to give up leadership and leave the ISR on their own, because they cannot write and the
/// controller does not accept reports of that: it is Apache Kafka's, or from an earlier release. They stop fetching, so
/// that no leader takes them back into the ISR. How they leave it depends on the kind of controller. On the metadata
/// mailbox.
/// </summary>
/// <remarks>A leader whose coordinator cannot load its log steps down like this under any controller.</remarks>
internal sealed class YieldingReplicas(
    UnwritableDirectories unwritable,
    LocalTopics topics,
    ReplicaFetchers fetchers,
    BrokerId self,
    IMailbox mailbox) : TimerItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Limits the changes of leader if all replicas of a partition are damaged.</summary>
    private static readonly TimeSpan ResignationInterval = TimeSpan.FromMinutes(1);

    private readonly HashSet<Partition> _paused = [];

    /// <summary>The last leadership of each partition that this broker has resigned from.</summary>
    private readonly Dictionary<TopicPartition, (Partition Replica, LeaderEpoch Epoch, MonotonicTime At)> _resigned =
        [];

    private IYieldingPolicy? _policy;

    /// <summary>The replicas of this broker that are on a full or hanging disk.</summary>
    public IEnumerable<Partition> Unwritable =>
        unwritable.IsEmpty ? [] : topics.Partitions().Where(unwritable.Contains);

    public void Start(IYieldingPolicy policy)
    {
        _policy = policy;
        fetchers.IsPaused = Pauses;
        unwritable.Changed += Check;
        Check();
    }

    public void Stop() => _policy = null;

    /// <summary>Lets another in-sync replica lead, if there is one, and follows it. From any thread.</summary>
    public void Resign(Partition partition, LeaderEpoch epoch) => mailbox.Post(new ActionItem(() =>
    {
        if (!_resigned.TryGetValue(partition.Id, out var last) || mailbox.Now - last.At >= ResignationInterval)
        {
            _resigned[partition.Id] = (partition, epoch, mailbox.Now);
        }

        Fire();
    }));

    /// <summary>A replica stays where no other can lead, and can be elected while there is no leader.</summary>
    public bool Contains(Partition partition, PartitionImage state) =>
        state.HasLeader
        && ((_policy is { IsNeeded: true } && unwritable.Contains(partition)) || HasResigned(partition, state))
        && state.Isr.Any(replica => replica != self);

    public override void Fire()
    {
        if (_policy is not { } policy)
        {
            return;
        }

        _paused.RemoveWhere(static partition => partition.IsRetired);
        List<Partition> yielding =
        [
            .. (policy.IsNeeded ? Unwritable : [])
                .Union(_resigned.Values.Select(static last => last.Replica))
                .Where(Contains),
        ];
        HashSet<Partition> all = [.. yielding];
        if (!_paused.SetEquals(all))
        {
            foreach (Partition changed in topics.Partitions()
                .Where(partition => _paused.Contains(partition) != all.Contains(partition)))
            {
                fetchers.Assign(changed);
            }
        }

        bool isUnfinished = policy.Withdraw(yielding);
        if (isUnfinished || yielding.Count > 0 || !unwritable.IsEmpty)
        {
            mailbox.Arm(this, Interval);
        }
    }

    /// <summary>From any thread.</summary>
    private void Check() => mailbox.Post(new ActionItem(Fire));

    private bool Contains(Partition partition) =>
        (!unwritable.IsEmpty || _resigned.Count > 0)
        && !partition.IsRetired
        && _policy?.StateOf(partition) is { } state
        && Contains(partition, state);

    private bool HasResigned(Partition partition, PartitionImage state) =>
        _resigned.TryGetValue(partition.Id, out var last)
        && (last.Replica, last.Epoch, self) == (partition, state.LeaderEpoch, state.Leader);

    private bool Pauses(Partition partition)
    {
        bool pauses = Contains(partition);
        _ = pauses ? _paused.Add(partition) : _paused.Remove(partition);
        return pauses;
    }
}
