using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Plans changes of the state of share partitions, and records their outcome in <see cref="ShareTopics"/>. A group has
/// one change at a time, so that an initialization and a deletion cannot overtake each other.
/// </summary>
internal sealed class ShareStateChanges(GroupShardContext context)
{
    /// <summary>The leader of the partition chooses the start offset by <c>share.auto.offset.reset</c>.</summary>
    private const long ByResetPolicy = -1;

    private const int FirstRetryPauseMs = 500;

    private readonly Dictionary<string, ShareStateChange> _running = new(StringComparer.Ordinal);

    /// <summary>The change of the group that has not ended yet; null if there is none.</summary>
    public ShareStateChange? Running(string groupId) => _running.GetValueOrDefault(groupId);

    /// <summary>True if an initialization of the group can begin now.</summary>
    public bool MayInitialize(ShareGroup group, CoordinatorTime now) =>
        Running(group.Id) is null && (group.RetryPauseMs == 0 || now.Monotonic >= group.RetryAt);

    /// <summary>Begins to initialize the partitions of these topics that have no state.</summary>
    /// <param name="epoch">The group epoch after these records.</param>
    public ShareStateChange Initialize(
        ShareGroup group, int epoch, IEnumerable<AssignorTopic> topics, List<CoordinatorRecord> records)
    {
        var change = new ShareStateChange(this, group.Id, epoch);
        foreach (AssignorTopic topic in topics)
        {
            context.Topics.TryGetName(topic.Id, out string? name);
            ImmutableSortedSet<int> initialized = group.Topics.InitializedOf(topic.Id);
            var missing = new ShareStateChange.Topic(name ?? "");
            foreach (int partition in Enumerable.Range(0, topic.PartitionCount).Except(initialized))
            {
                // A partition that was added to a topic of the group is read from its beginning.
                missing.StartOffsets[partition] = initialized.IsEmpty ? ByResetPolicy : 0;
            }

            change.Topics[topic.Id] = missing;
        }

        return Begin(group, change, records);
    }

    /// <summary>Begins to delete all state of these topics, which must be in the group's <c>Topics</c>.</summary>
    public ShareStateChange Delete(ShareGroup group, IEnumerable<Uuid> topicIds, List<CoordinatorRecord> records)
    {
        var change = new ShareStateChange(this, group.Id, stateEpoch: null) { IsRequested = true };
        foreach (Uuid topicId in topicIds)
        {
            var topic = new ShareStateChange.Topic(group.Topics.NameOf(topicId)!);
            foreach (int partition in Enumerable.Range(0, context.Topics.PartitionCount(topicId))
                .Concat(group.Topics.InitializedOf(topicId))
                .Concat(group.Topics.InitializingOf(topicId)))
            {
                topic.StartOffsets[partition] = 0;
            }

            change.Topics[topicId] = topic;
        }

        return Begin(group, change, records);
    }

    /// <summary>Adds the record that announces a change. The change may be sent once it is committed.</summary>
    public ShareStateChange Begin(ShareGroup group, ShareStateChange change, List<CoordinatorRecord> records)
    {
        ShareTopics topics = group.Topics;
        foreach ((Uuid topicId, ShareStateChange.Topic topic) in change.Topics)
        {
            topics = change.StateEpoch is null
                ? topics.BeginDeleting(topicId, topic.Name)
                : topics.BeginInitializing(topicId, topic.Partitions);
        }

        records.Add(ShareGroupRecords.Topics(group.Id, topics));
        _running.Add(group.Id, change);
        return change;
    }

    /// <summary>Adds the record of what the share coordinators have done.</summary>
    public void Record(ShareStateChange change, List<CoordinatorRecord> records, CoordinatorTime now)
    {
        Invariant.That(context.Groups.TryFind(change.GroupId, out ShareGroup? group));
        ShareTopics topics = group.Topics;
        foreach ((Uuid topicId, ShareStateChange.Topic topic) in change.Topics)
        {
            // A topic that was deleted meanwhile has been removed from the group's topics.
            if (topic.Failure is null && topics.NameOf(topicId) is not null)
            {
                topics = change.StateEpoch is null
                    ? topics.Without(topicId)
                    : topics.EndInitializing(topicId, topic.Partitions);
            }
        }

        if (!ReferenceEquals(topics, group.Topics))
        {
            records.Add(ShareGroupRecords.Topics(group.Id, topics));
        }

        if (change.Failure is not { } failure)
        {
            group.RetryPauseMs = 0;
            return;
        }

        context.Events.ShareStateFailed(
            group.Id, change.StateEpoch is null ? "deleted" : "initialized", failure.Error, failure.Message);
        group.RetryPauseMs = (int)Math.Min(
            Math.Max(FirstRetryPauseMs, 2L * group.RetryPauseMs), context.Options.ShareInitializeRetryMs);
        group.RetryAt = now.Monotonic + TimeSpan.FromMilliseconds(group.RetryPauseMs);
    }

    /// <summary>The change is over, with whatever outcome.</summary>
    public void End(ShareStateChange change) => _running.Remove(change.GroupId);

    /// <summary>Removes deleted topics from all groups. The share coordinators delete their state.</summary>
    public void DropTopics(IReadOnlyList<DeletedTopic> deleted, List<CoordinatorRecord> records)
    {
        foreach (ShareGroup group in context.Groups.Sorted().OfType<ShareGroup>())
        {
            ShareTopics topics = deleted
                .Where(topic => group.Topics.NameOf(topic.Id) is not null)
                .Aggregate(group.Topics, static (rest, topic) => rest.Without(topic.Id));
            if (!ReferenceEquals(topics, group.Topics) && !context.Groups.IsReserved(group))
            {
                records.Add(ShareGroupRecords.Topics(group.Id, topics));
            }
        }
    }
}
