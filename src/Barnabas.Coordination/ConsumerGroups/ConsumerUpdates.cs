using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Handles new members of a consumer group and changes of existing ones. The result is a list of records, which change
/// the group when they are replayed.
/// </summary>
internal sealed class ConsumerUpdates(
    ICoordinatorTopics topics,
    GroupEpochs epochs,
    TopicPatterns patterns,
    ConsumerAssignments targets,
    MemberSessions<ConsumerGroup> sessions)
{
    /// <summary>Returns the next state of the member.</summary>
    /// <param name="isSettled">
    /// False if the next heartbeat may bring a change, because others must give up partitions, or an assignment or the
    /// topics of a pattern are still being computed.
    /// </param>
    public ConsumerMember Update(
        MemberChange change, List<CoordinatorRecord> records, CoordinatorTime now, out bool isSettled)
    {
        ConsumerGroup group = change.Group;
        if (change.IsNew || !change.After.HasSameSubscription(change.Before))
        {
            records.Add(ConsumerGroupRecords.Member(group.Id, change.After));
        }

        string? why = WhyAnew(change, records);
        int epoch = group.Epoch;
        IReadOnlyCollection<string> used = group.PatternSubscribers.Names;
        // Most heartbeats change nothing, and must not cost more in a group with many topics.
        if (why is not null || change.HasNewSubscription || epochs.IsStale(group))
        {
            (HashSet<string> subscribed, used) = group.SubscriptionAfter([change.Before], change.After);
            epoch = why is not null || epochs.IsStale(group)
                ? epochs.Raise(group, subscribed, why, records, now)
                : epoch;
        }

        patterns.Refresh(group, used, change.SeesTopic, now);

        (int targetEpoch, AssignedPartitions target) = targets.Update(change, epoch, records, now);
        var reconciliation = new Reconciliation(
            group, targetEpoch, target, change.Owned, topicId => IsSubscribed(group, change.After, topicId));
        ConsumerMember next = reconciliation.Advance(change.After, change.HasNewSubscription);
        if (!next.HasSameAssignment(change.After))
        {
            records.Add(ConsumerGroupRecords.Assignment(group.Id, next));
            sessions.AwaitRevocation(group, next, now);
        }

        isSettled = next.IsReconciledTo(epoch) && !patterns.IsResolving(group);
        return next;
    }

    /// <summary>A static member has returned with a new id, and gets the state of the previous one.</summary>
    public static ConsumerMember Replace(
        ConsumerGroup group, ConsumerMember former, string memberId, List<CoordinatorRecord> records)
    {
        ConsumerMember member = former with { Id = memberId, Epoch = 0, PreviousEpoch = 0 };
        ConsumerGroupRecords.AddMemberTombstones(records, group.Id, former.Id);
        records.Add(ConsumerGroupRecords.Member(group.Id, member));
        records.Add(ConsumerGroupRecords.Target(group.Id, memberId, group.Target(former.Id)));
        records.Add(ConsumerGroupRecords.Assignment(group.Id, member));
        return member;
    }

    /// <summary>Why the group needs a new assignment; null if it does not.</summary>
    private string? WhyAnew(MemberChange change, List<CoordinatorRecord> records)
    {
        bool hasOtherMatches = TopicPatterns.Update(change, records);
        if (hasOtherMatches || !change.After.HasSameTopics(change.Before))
        {
            return change.IsNew
                ? $"member {change.After.Id} joined"
                : $"member {change.After.Id} changed its subscription";
        }

        return targets.ChangesAssignor(change) ? $"member {change.After.Id} changed the assignor" : null;
    }

    private bool IsSubscribed(ConsumerGroup group, ConsumerMember member, Uuid topicId) =>
        topics.TryGetName(topicId, out string? name)
        && (Array.BinarySearch(member.Topics, name, StringComparer.Ordinal) >= 0
            || (group.Patterns.TryGetValue(member.Pattern, out ResolvedPattern? pattern) && pattern.Matches(name)));
}
