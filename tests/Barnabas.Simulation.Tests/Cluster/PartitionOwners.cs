using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Which member of a group may process which partition. A member may do so until it has released the partition, or
/// until its session must have expired; never may two members at the same time (I-39).
/// </summary>
internal sealed class PartitionOwners(
    string group, TimeSpan timeout, SimulatedWorld world, SimulatedCluster cluster, Findings findings)
{
    private readonly Dictionary<TopicIdPartition, (string Member, MonotonicTime Until)> _owners = [];

    public string Group => group;

    /// <summary>The invariant that two owners break.</summary>
    public string Rule { get; init; } = "I-39";

    /// <summary>The coordinator removes a member that was silent for this time.</summary>
    public TimeSpan Timeout => timeout;

    public OffsetLedger Offsets { get; } = new(group, world, findings);

    public MonotonicTime Now => world.Now;

    /// <summary>Each committed offset is unique, because <see cref="OffsetLedger"/> identifies commits by it.</summary>
    public long NextOffset { get; private set; }

    public long TakeOffset() => ++NextOffset;

    /// <summary>The coordinator has confirmed the ownership in the response to a heartbeat.</summary>
    public void Confirm(string member, TopicIdPartition partition, int coordinator, MonotonicTime sentAt)
    {
        // A former coordinator that is cut off from the cluster keeps confirming its members, as in Apache Kafka.
        MonotonicTime until = sentAt + timeout;
        if (until <= world.Now || coordinator != CurrentCoordinator())
        {
            return;
        }

        if (_owners.TryGetValue(partition, out (string Member, MonotonicTime Until) owner) && owner.Member != member)
        {
            findings.Require(
                owner.Until <= world.Now,
                $"{group}: partition {partition.Partition} belongs to {owner.Member} and to {member} ({Rule})");
        }

        _owners[partition] = (member, until);
    }

    public void Release(string member, TopicIdPartition partition)
    {
        if (_owners.TryGetValue(partition, out (string Member, MonotonicTime Until) owner) && owner.Member == member)
        {
            _owners.Remove(partition);
        }
    }

    private int CurrentCoordinator() => cluster.Newest(
        "__consumer_offsets", GroupPartition.Of(group, SimulatedBroker.OffsetsPartitions))?.Leader.Value ?? -1;
}
