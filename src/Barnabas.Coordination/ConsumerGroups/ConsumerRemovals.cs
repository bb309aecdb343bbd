namespace Barnabas.Coordination;

/// <summary>
/// Removes members that leave a consumer group or miss a deadline. If only members with the classic protocol remain,
/// the group becomes a classic one.
/// </summary>
internal sealed class ConsumerRemovals(GroupEpochs epochs, GroupDowngrades downgrades)
{
    /// <summary>Removes members. Their partitions are free when the records have been appended.</summary>
    /// <param name="completion">Called when the records are committed; may be null.</param>
    public CoordinatorResult Remove(
        ConsumerGroup group,
        IReadOnlyCollection<ConsumerMember> leaving,
        string why,
        ICoordinatorCompletion? completion,
        CoordinatorTime now)
    {
        if (downgrades.IsDue(group, leaving, coming: null))
        {
            return downgrades.Downgrade(group, leaving, coming: null, why, completion, now);
        }

        var records = new List<CoordinatorRecord>();
        (HashSet<string> topics, HashSet<string> patterns) = group.SubscriptionAfter(leaving, coming: null);
        foreach (string pattern in group.Patterns.Keys.Where(pattern => !patterns.Contains(pattern)))
        {
            records.Add(ConsumerGroupRecords.PatternTombstone(group.Id, pattern));
        }

        epochs.Remove(group, leaving, topics, why, records, now);
        return CoordinatorResult.Write(records, completion);
    }

    /// <summary>
    /// The last member with the consumer protocol has returned with the classic one. Null if there are others.
    /// </summary>
    public CoordinatorResult? TryDowngrade(
        ConsumerGroup group,
        ConsumerMember former,
        ConsumerMember coming,
        ICoordinatorCompletion completion,
        CoordinatorTime now)
    {
        string why = $"member {coming.Id} came back with the classic protocol";
        return downgrades.IsDue(group, [former], coming)
            ? downgrades.Downgrade(group, [former], (coming, former.Id), why, completion, now)
            : null;
    }
}
