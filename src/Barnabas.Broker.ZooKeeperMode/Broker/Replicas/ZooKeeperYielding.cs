using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Hands over the partitions of a full or hanging disk in ZooKeeper mode (I-54). On the metadata mailbox.
/// </summary>
/// <remarks>
/// A notice makes the controller send LeaderAndIsr. A controller of this release finds the unwritable replicas in the
/// response. Any other gets KAFKA_STORAGE_ERROR for them from <see cref="ReplicaSupervision"/>. A KRaft controller
/// reads neither, and is notified by heartbeats. A broker that is stalled cannot respond, and ends its session.
/// </remarks>
internal sealed class ZooKeeperYielding(
    UnwritableDirectories unwritable,
    YieldingReplicas yielding,
    ReplicaOrders orders,
    ReplicaSupervision supervision,
    BrokerMembership member) : IYieldingPolicy
{
    /// <summary>How long a partition may have no leader although this replica could lead.</summary>
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Replicas that gave way, while the controller may need them and take them as offline.</summary>
    private readonly HashSet<Partition> _leaving = [];

    private QuorumMembership? _quorum;
    private MonotonicTime? _leaderlessSince;
    private bool _isAccepted = true;
    private bool _wasStalled;
    private bool _hadUnwritable;

    /// <summary>False only in simulations of a controller that does not know the report.</summary>
    public required bool Reports { get; init; }

    public bool IsNeeded =>
        member.Brokers.Controller.IsKRaft ? _quorum is { IsUnwritableIgnored: true } : !_isAccepted;

    /// <param name="quorum">Null unless the broker takes part in a migration.</param>
    public void Start(QuorumMembership? quorum)
    {
        _quorum = quorum;
        unwritable.Changed += OnChanged;
        yielding.Start(this);
    }

    public PartitionImage? StateOf(Partition partition) =>
        orders.Given.ContainsKey(partition.Id) ? orders.Latest(partition.Id) : null;

    /// <param name="apply">Carries the request out.</param>
    public LeaderAndIsrResponse Handle(
        LeaderAndIsrRequest request, Func<LeaderAndIsrRequest, LeaderAndIsrResponse> apply)
    {
        _isAccepted = request.AcceptsUnwritable && Reports;
        LeaderAndIsrResponse response = apply(request);
        if (_isAccepted && !unwritable.IsEmpty)
        {
            response.IsUnwritable = unwritable.ContainsAll;
            response.UnwritableReplicas = response.IsUnwritable ? [] : [.. yielding.Unwritable
                .GroupBy(static partition => partition.TopicId, static partition => partition.Id.Partition)
                .Select(static topic =>
                    new LeaderAndIsrResponse.UnwritableTopic { TopicId = topic.Key, Partitions = [.. topic] })];
        }

        return response;
    }

    public bool Withdraw(List<Partition> replicas)
    {
        List<Partition> inSync = replicas.FindAll(IsInSync);
        bool isKRaft = member.Brokers.Controller.IsKRaft;
        _quorum?.SetYielding(isKRaft && inSync.Count > 0);
        if (isKRaft)
        {
            return false;
        }

        if (inSync.Exists(partition => !supervision.IsReportedOffline(partition.Id)))
        {
            member.Notices.Send();
        }

        _leaving.UnionWith(replicas);
        _leaving.RemoveWhere(partition => partition.IsRetired
            || StateOf(partition) is not { } state
            || !(IsInSync(partition) || member.Brokers.HasComparingController)
            || (state.HasLeader && !yielding.Contains(partition, state)
                && !supervision.IsReportedOffline(partition.Id)));
        CheckElections();
        return _leaving.Count > 0;
    }

    private bool IsInSync(Partition replica) => StateOf(replica)!.Isr.Contains(member.Self);

    /// <summary>
    /// If all replicas have given way at once, the last one is offline and there is no leader. The same happens if its
    /// log is the best after a crash of the others. The controller elects it again only when its broker registers.
    /// </summary>
    private void CheckElections()
    {
        MonotonicTime now = member.Mailbox.Now;
        _leaderlessSince = _leaving.Any(partition => !StateOf(partition)!.HasLeader) ? _leaderlessSince ?? now : null;
        if (now - _leaderlessSince >= ElectionTimeout)
        {
            _leaving.Clear();
            _leaderlessSince = null;
            member.Client.Renew();
        }
    }

    /// <summary>On the mailbox of the watches: the metadata mailbox may be blocked.</summary>
    private void OnChanged()
    {
        bool isStalled = unwritable.YieldsToStall;
        if (isStalled && !_wasStalled)
        {
            // The broker registers in the next session as soon as it runs again.
            member.Client.Renew();
        }

        // A broker that waits for its disk has nothing to report.
        bool hasNews = !unwritable.IsEmpty || _hadUnwritable;
        (_wasStalled, _hadUnwritable) = (isStalled, !unwritable.IsEmpty);
        member.Mailbox.Post(new ActionItem(() =>
        {
            if (hasNews && !member.Brokers.Controller.IsKRaft)
            {
                member.Notices.Send();
            }
        }));
    }
}
