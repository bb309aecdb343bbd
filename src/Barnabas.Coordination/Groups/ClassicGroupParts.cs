using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>Loads and unloads the classic groups of a shard.</summary>
internal sealed class ClassicGroupParts(GroupDirectory groups, Rebalances rebalances) : IGroupParts
{
    public void Replay(CoordinatorRecord record)
    {
        string groupId = ((GroupMetadataKey)record.Key).Group;
        if (record.Value?.Message is GroupMetadataValue value)
        {
            var group = new ClassicGroup(
                groupId, value.CurrentStateTimestamp == -1 ? null : value.CurrentStateTimestamp);
            group.Load(value);
            groups.Put(group);
        }
        else if (groups.TryFind(groupId, out ClassicGroup? removed))
        {
            rebalances.Abandon(removed, ErrorCode.UnknownMemberId);
            groups.Remove(removed);
        }
    }

    public void Resume(Group group, CoordinatorTime now) => rebalances.Resume((ClassicGroup)group, now);

    public void OnUnloaded(ErrorCode error)
    {
        foreach (ClassicGroup group in groups.Sorted().OfType<ClassicGroup>())
        {
            rebalances.Abandon(group, error);
        }
    }
}
