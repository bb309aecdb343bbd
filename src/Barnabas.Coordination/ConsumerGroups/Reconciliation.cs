using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Moves a member towards its target assignment (KIP-848), one step at a time. First it must give up all partitions
/// that are not in the target assignment. Then it gets the new epoch, and each missing partition as soon as the
/// previous owner has given it up. So a partition is never assigned to two members.
/// </summary>
/// <param name="Group">Contains the current owner of each partition.</param>
/// <param name="TargetEpoch">The epoch of the target assignment.</param>
/// <param name="Owned">
/// The partitions that the member reads; null if unknown, so that it may still be reading all of them.
/// </param>
/// <param name="IsSubscribed">True if the member may read the topic.</param>
internal readonly record struct Reconciliation(
    ConsumerGroup Group,
    int TargetEpoch,
    AssignedPartitions Target,
    AssignedPartitions? Owned,
    Func<Uuid, bool> IsSubscribed)
{
    /// <param name="hasNewSubscription">
    /// Partitions of topics that the member has unsubscribed are revoked immediately, without a new target assignment.
    /// </param>
    public ConsumerMember Advance(ConsumerMember member, bool hasNewSubscription) => member.State switch
    {
        MemberState.Stable when member.Epoch == TargetEpoch =>
            hasNewSubscription ? DropLeftTopics(member) : member,
        MemberState.UnrevokedPartitions when StillOwns(member.PendingRevocation) =>
            hasNewSubscription ? DropLeftTopics(member) : member,
        _ => Next(member),
    };

    private bool StillOwns(AssignedPartitions revoked)
    {
        if (Owned is null)
        {
            return revoked.Count > 0;
        }

        foreach (AssignedPartition partition in revoked.Items)
        {
            if (Owned.Contains(partition.Id))
            {
                return true;
            }
        }

        return false;
    }

    private ConsumerMember DropLeftTopics(ConsumerMember member)
    {
        Func<Uuid, bool> isSubscribed = IsSubscribed;
        AssignedPartitions kept = member.Assigned.Where(partition => isSubscribed(partition.Id.TopicId));
        if (ReferenceEquals(kept, member.Assigned))
        {
            return member;
        }

        AssignedPartitions revoked = member.PendingRevocation.Union(
            member.Assigned.Where(partition => !kept.Contains(partition.Id)));
        ConsumerMember next = member.InEpoch(member.Epoch) with { Assigned = kept };
        return StillOwns(revoked)
            ? next with { State = MemberState.UnrevokedPartitions, PendingRevocation = revoked }
            : next;
    }

    private ConsumerMember Next(ConsumerMember member)
    {
        Func<Uuid, bool> isSubscribed = IsSubscribed;
        AssignedPartitions target = Target.Where(partition => isSubscribed(partition.Id.TopicId));
        AssignedPartitions kept = member.Assigned.Where(partition => target.Contains(partition.Id));
        AssignedPartitions revoked = member.Assigned.Where(partition => !kept.Contains(partition.Id));
        if (StillOwns(revoked))
        {
            return member.InEpoch(member.Epoch) with
            {
                State = MemberState.UnrevokedPartitions,
                Assigned = kept,
                PendingRevocation = revoked,
            };
        }

        bool isComplete = true;
        var added = new List<AssignedPartition>();
        foreach (AssignedPartition wanted in target.Items)
        {
            if (!kept.Contains(wanted.Id))
            {
                string? owner = Group.Owner(wanted.Id);
                if (owner is null || owner == member.Id || member.PendingRevocation.Contains(wanted.Id))
                {
                    added.Add(new AssignedPartition(wanted.Id, TargetEpoch));
                }
                else
                {
                    isComplete = false;
                }
            }
        }

        return member.InEpoch(TargetEpoch) with
        {
            State = isComplete ? MemberState.Stable : MemberState.UnreleasedPartitions,
            Assigned = kept.Union(AssignedPartitions.OfSorted([.. added])),
            PendingRevocation = AssignedPartitions.None,
        };
    }
}
