namespace Barnabas.Coordination;

/// <summary>Increments the epoch of a group, which starts a rebalance.</summary>
internal sealed class GroupEpochs(
    SubscribedTopics topics, LastRebalances rebalances, GroupCounters counters, ICoordinatorEvents events)
{
    /// <summary>True if topics have changed since the group was last checked.</summary>
    public bool IsStale(EpochGroup group) => group.TopicsVersion != topics.Version;

    /// <summary>True if these topics of the group have changed since the last rebalance.</summary>
    public bool HaveChanged(EpochGroup group, IEnumerable<string> subscribed)
    {
        if (IsStale(group) && topics.Hash(subscribed) == group.MetadataHash)
        {
            group.TopicsVersion = topics.Version;
        }

        return IsStale(group);
    }

    /// <summary>Returns the current epoch of the group.</summary>
    /// <param name="subscribed">The topics to which its members subscribe.</param>
    /// <param name="why">The reason; null if the topics must be checked for changes.</param>
    public int Raise(
        EpochGroup group,
        IEnumerable<string> subscribed,
        string? why,
        List<CoordinatorRecord> records,
        CoordinatorTime now)
    {
        group.AddObsoleteTombstones(records);
        long hash = topics.Hash(subscribed);
        if (why is null && hash == group.MetadataHash)
        {
            group.TopicsVersion = topics.Version;
            return group.Epoch;
        }

        int epoch = Next(group, why ?? "topics that it is subscribed to have changed", now);
        records.Add(group.EpochRecord(epoch, hash));
        return epoch;
    }

    /// <summary>Reports a rebalance and returns its epoch, which the caller must write.</summary>
    public int Next(EpochGroup group, string why, CoordinatorTime now)
    {
        int epoch = checked(group.Epoch + 1);
        counters.CountRebalance(group.Kind);
        rebalances.Note(group.Id, why, now);
        events.GroupRebalances(group.Kind, group.Id, epoch, why);
        return epoch;
    }

    /// <summary>Adds the records that remove members and start a rebalance.</summary>
    /// <param name="subscribed">The topics to which the other members subscribe.</param>
    public void Remove(
        EpochGroup group,
        IReadOnlyCollection<EpochMember> leaving,
        IEnumerable<string> subscribed,
        string why,
        List<CoordinatorRecord> records,
        CoordinatorTime now)
    {
        foreach (EpochMember member in leaving)
        {
            group.AddMemberTombstones(records, member.Id);
        }

        int epoch = Raise(group, subscribed, why, records, now);
        if (leaving.Count == group.AllMembers.Count)
        {
            // There is nobody to assign partitions to. The time is that from which the group's offsets are retained.
            records.Add(group.AssignmentEpochRecord(epoch, now.UnixMilliseconds));
        }
    }
}
