using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// The offsets of deleted topics, until their tombstones are committed. Only those without a topic id, which a reader
/// would take for offsets of the next topic with that name. One for each partition of <c>__consumer_offsets</c>; it
/// outlives the shards, since every new leader epoch reloads them. Only from that partition's mailbox.
/// </summary>
internal sealed class DroppedOffsets(int ownPartition, RecentDeletions deletions, long startedAtMs, long logEndAtStart)
{
    /// <summary>Single records, so that no later commit is ever affected.</summary>
    private readonly HashSet<Entry> _entries = [];

    /// <summary>The times of deletions that were reported while the partition was loading.</summary>
    private readonly Dictionary<string, long> _postponed = new(StringComparer.Ordinal);

    /// <summary>
    /// The end of the log at the deletion of each topic. Snapshots before that have earlier versions of the entries.
    /// Only for one shard, whose log is never truncated; the next one shows no snapshot before what it has loaded.
    /// </summary>
    private readonly Dictionary<string, long> _logEnds = new(StringComparer.Ordinal);

    public bool IsEmpty => _entries.Count == 0 && _logEnds.Count == 0;

    public bool Contains(string groupId, string topic, int partition, in CommittedOffset committed) =>
        !IsEmpty
        && committed.TopicId.IsZero
        && (committed.RecordOffset < _logEnds.GetValueOrDefault(topic)
            || _entries.Contains(Entry.Of(groupId, topic, partition, committed)));

    /// <summary>Returns false if all offsets of these topics have ids.</summary>
    public bool Add(IReadOnlyList<DeletedTopic> topics, OffsetStore offsets, TransactionalOffsets transactional)
    {
        HashSet<string> names = [.. topics.Select(static topic => topic.Name)];
        List<Entry> found = [.. WithoutTopicId(names.Contains, offsets, transactional)];
        _entries.UnionWith(found);
        return found.Count > 0;
    }

    /// <summary>Also hides the offsets that uncommitted records have replaced.</summary>
    public void HideBefore(long logEnd, IReadOnlyList<DeletedTopic> topics)
    {
        foreach (DeletedTopic topic in topics)
        {
            _logEnds[topic.Name] = logEnd;
        }
    }

    public void Postpone(IReadOnlyList<DeletedTopic> topics, long nowMs)
    {
        foreach (DeletedTopic topic in topics)
        {
            _postponed[topic.Name] = nowMs;
        }
    }

    /// <summary>The next leader may accept commits for new topics with these names.</summary>
    public void OnLeadershipLost() => _postponed.Clear();

    /// <summary>Before the shard accepts its first commit.</summary>
    public void OnLoaded(OffsetStore offsets, TransactionalOffsets transactional)
    {
        _logEnds.Clear();
        if (_postponed.Count > 0)
        {
            _entries.UnionWith(WithoutTopicId(_postponed.ContainsKey, offsets, transactional)
                .Where(entry => entry.CommitTimestampMs <= _postponed[entry.Topic]));
            _postponed.Clear();
        }

        // Not by name, since another leader may have accepted commits for a new topic that this node has not heard of.
        if (deletions.StillDeleted() is { Count: > 0 } deleted)
        {
            bool IsOfDeleted(string topic, CommittedOffset committed) => committed.Terms.TopicHint.IsZero
                ? (committed.CommitTimestampMs < startedAtMs && committed.RecordOffset < logEndAtStart)
                    || deleted[topic].Any(deletion => deletion.Follows(ownPartition, committed))
                : deleted[topic].Any(deletion => deletion.Topic.Id == committed.Terms.TopicHint);

            _entries.UnionWith(WithoutTopicId(deleted.Contains, offsets, transactional, IsOfDeleted));
        }
    }

    /// <summary>
    /// Writes the missing tombstones. Offsets that are gone or replaced are forgotten once that is committed, since
    /// readers of the committed state find them until then.
    /// </summary>
    public CoordinatorResult Remove(OffsetStore offsets, TransactionalOffsets transactional)
    {
        List<CoordinatorRecord> records = [];
        List<Entry> gone = [];
        // A tombstone would also delete what an open transaction has committed for a new topic.
        foreach (Entry entry in _entries
            .Where(entry => !transactional.IsPending(entry.Group, entry.Topic, entry.Partition))
            .ToList())
        {
            if (offsets.Find(entry.Group, entry.Topic, entry.Partition) is { } present
                && entry == Entry.Of(entry.Group, entry.Topic, entry.Partition, present))
            {
                records.Add(GroupRecords.OffsetTombstone(entry.Group, entry.Topic, entry.Partition));
            }
            else
            {
                gone.Add(entry);
            }
        }

        return CoordinatorResult.WriteInParts(records, new Forgetting(this, gone, [.. _logEnds]));
    }

    /// <param name="filter">If not null, only the offsets that it accepts.</param>
    private static IEnumerable<Entry> WithoutTopicId(
        Func<string, bool> isDeleted,
        OffsetStore offsets,
        TransactionalOffsets transactional,
        Func<string, CommittedOffset, bool>? filter = null)
    {
        bool IsMeant(string topic, CommittedOffset committed) =>
            committed.TopicId.IsZero && filter?.Invoke(topic, committed) != false;

        foreach (string groupId in offsets.Groups())
        {
            foreach (TopicOffsets topic in offsets.OfGroup(groupId).Where(topic => isDeleted(topic.Topic)))
            {
                foreach ((int partition, CommittedOffset committed) in topic.Partitions)
                {
                    if (IsMeant(topic.Topic, committed))
                    {
                        yield return Entry.Of(groupId, topic.Topic, partition, committed);
                    }
                }
            }
        }

        foreach ((string groupId, string topic, int partition, CommittedOffset committed) in transactional.All())
        {
            if (isDeleted(topic) && IsMeant(topic, committed))
            {
                yield return Entry.Of(groupId, topic, partition, committed);
            }
        }
    }

    private sealed class Forgetting(DroppedOffsets owner, List<Entry> gone, List<KeyValuePair<string, long>> logEnds)
        : ICoordinatorCompletion
    {
        public void Complete(ErrorCode error, CoordinatorTime now)
        {
            if (error != ErrorCode.None)
            {
                return;
            }

            owner._entries.ExceptWith(gone);
            foreach ((string topic, long logEnd) in logEnds)
            {
                // The next topic with that name may have been deleted meanwhile.
                if (owner._logEnds.GetValueOrDefault(topic) == logEnd)
                {
                    owner._logEnds.Remove(topic);
                }
            }
        }
    }

    /// <param name="CommitTimestampMs">After a truncation, another record can have the same offset.</param>
    private readonly record struct Entry(
        string Group, string Topic, int Partition, long RecordOffset, long CommitTimestampMs)
    {
        public static Entry Of(string groupId, string topic, int partition, in CommittedOffset committed) =>
            new(groupId, topic, partition, committed.RecordOffset, committed.CommitTimestampMs);
    }
}
