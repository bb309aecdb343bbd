using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

/// <summary>What the controller has last said about a replica of this broker.</summary>
/// <param name="IsFromKRaft">The partition epoch is the quorum's, and not the version of a znode.</param>
public sealed record ReplicaOrder(Uuid TopicId, PartitionImage State, bool IsFromKRaft)
{
    /// <summary>In StopReplica, the epochs that mean "whatever the current one is".</summary>
    private const int AnyEpochMax = -1;

    /// <summary>The replica neither leads nor follows until the next LeaderAndIsr. Its files are kept.</summary>
    public bool IsStopped { get; init; }

    /// <summary>The order in force after a LeaderAndIsr; null if that has an older leader epoch.</summary>
    public ReplicaOrder? After(ReplicaOrder next)
    {
        if (next.TopicId != TopicId || next.State.LeaderEpoch > State.LeaderEpoch)
        {
            return next;
        }

        if (next.State.LeaderEpoch < State.LeaderEpoch)
        {
            return null;
        }

        // The response to AlterPartition may have overtaken it. But after a migration was rolled back, partition
        // epochs are versions of znodes again, which may be lower.
        bool isOvertaken = next.State.PartitionEpoch < State.PartitionEpoch && !(IsFromKRaft && !next.IsFromKRaft);
        return isOvertaken ? this with { IsStopped = false } : next;
    }

    /// <summary>The order with newer in-sync replicas in the same leader epoch; null if they are not newer.</summary>
    public ReplicaOrder? WithIsr(
        LeaderEpoch leaderEpoch, int partitionEpoch, ImmutableArray<BrokerId> isr, bool isFromKRaft) =>
        leaderEpoch == State.LeaderEpoch && partitionEpoch > State.PartitionEpoch
            ? this with
            {
                State = ControlPartitions.With(State, partitionEpoch: partitionEpoch, isr: isr),
                IsFromKRaft = isFromKRaft,
            }
            : null;

    /// <summary>False if a StopReplica with this leader epoch is older than this order.</summary>
    public bool IsStoppedBy(int leaderEpoch) => leaderEpoch <= AnyEpochMax || leaderEpoch >= State.LeaderEpoch.Value;
}
