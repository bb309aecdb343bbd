using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Removes deleted topics from the offsets and share groups of one partition. If this fails, readers ignore them.
/// A follower removes the offsets when it loads the partition (<see cref="RecentDeletions"/>).
/// </summary>
/// <param name="whileLoading">Called instead if the partition is being loaded.</param>
internal sealed class DropTopicsCall(int partition, IReadOnlyList<DeletedTopic> topics, Action whileLoading)
    : CoordinatorCall<GroupShard>(partition)
{
    // The append fails then, but the next shard on this node takes over the dropped offsets.
    public override bool NeedsLeadership => false;

    public override CoordinatorResult Execute(GroupShard shard, CoordinatorTime now, long committed) =>
        shard.DropTopics(topics, now, committed);

    public override void Refuse(ErrorCode error)
    {
        if (error == ErrorCode.CoordinatorLoadInProgress)
        {
            whileLoading();
        }
    }
}
