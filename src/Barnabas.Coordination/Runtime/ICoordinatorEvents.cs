using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Events for the operator, because cores do not write logs. Called on the coordinator's mailbox; must not block.
/// </summary>
public interface ICoordinatorEvents
{
    void PartitionMoved(
        TopicPartition partition,
        LeaderEpoch epoch,
        CoordinatorPartitionState from,
        CoordinatorPartitionState to,
        string why);

    /// <summary>
    /// A request or another step has failed because of a bug. If the partition had to be taken out of service, it is
    /// loaded again.
    /// </summary>
    void CoordinatorFaulted(TopicPartition partition, string step, Exception fault);

    /// <summary>
    /// The state of a group has changed; <paramref name="why"/> contains the member and its reason, if known.
    /// </summary>
    void GroupMoved(string groupId, int generation, ClassicGroupState from, ClassicGroupState to, string why);

    /// <summary>
    /// The epoch of a consumer, share or streams group was incremented, which starts a rebalance.
    /// <paramref name="why"/> contains the reason.
    /// </summary>
    void GroupRebalances(GroupKind kind, string groupId, int epoch, string why);

    /// <summary>A computation for a group has failed; the group keeps its current state.</summary>
    void GroupJobFailed(string groupId, string what, Exception failure);

    /// <summary>The state of a share group's partitions could not be "initialized" or "deleted".</summary>
    void ShareStateFailed(string groupId, string what, ErrorCode error, string? message)
    {
    }

    /// <summary>
    /// A partition that was loaded contains a group whose <paramref name="type"/> is not enabled in the cluster, so its
    /// id cannot be used.
    /// </summary>
    void GroupIdReserved(string groupId, string type)
    {
    }
}
