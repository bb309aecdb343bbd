using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// The share coordinator of this broker. It is created when the broker first leads a partition of
/// <c>__share_group_state</c>, so that a cluster without share groups does not pay for it.
/// </summary>
/// <param name="create">Takes the number of partitions.</param>
internal sealed class LocalShareCoordinator(ClusterView cluster, Func<int, ShareCoordinator> create)
    : ICoordinatorPartitions
{
    private readonly Lock _lock = new();
    private volatile ShareCoordinator? _coordinator;
    private volatile bool _isStopped;
    private int _partitions;

    /// <summary>Null if it has not been needed yet.</summary>
    public ShareCoordinator? Coordinator => _coordinator;

    public bool IsStopped => _isStopped;

    /// <summary>
    /// The topic's partition count when it was first seen, because it determines where state is stored; 0 until then.
    /// </summary>
    public int PartitionCount
    {
        get
        {
            if (_partitions == 0 && cluster.Image.Topics.TryGet(InternalTopics.ShareGroupState, out TopicImage? topic))
            {
                Interlocked.CompareExchange(ref _partitions, topic.PartitionLimit, 0);
            }

            return _partitions;
        }
    }

    /// <summary>The partition with the state of a share partition; meaningless while there is no topic.</summary>
    public int PartitionFor(SharePartitionKey key) => key.StatePartition(Math.Max(1, PartitionCount));

    public void OnLeadershipGained(int partition, LeaderEpoch epoch)
    {
        lock (_lock)
        {
            if (_coordinator is null && !_isStopped)
            {
                ShareCoordinator created = create(PartitionCount);
                created.Start();
                _coordinator = created;
            }
        }

        _coordinator?.OnLeadershipGained(partition, epoch);
    }

    public void OnLeadershipLost(int partition, LeaderEpoch epoch) => _coordinator?.OnLeadershipLost(partition, epoch);

    public void OnDeleted() => _coordinator?.OnDeleted();

    public void OnOtherTopicsDeleted() => _coordinator?.OnOtherTopicsDeleted();

    public void OnHighWatermark(int partition, LeaderEpoch epoch, Offset highWatermark) =>
        _coordinator?.OnHighWatermark(partition, epoch, highWatermark);

    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
            _coordinator?.Stop();
        }
    }
}
