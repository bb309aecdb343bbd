using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// A group with the consumer protocol (KIP-848): the subscriptions of its members, and the current owner of each
/// partition.
/// </summary>
internal sealed class ConsumerGroup(string id)
    : EpochGroup<ConsumerMember, AssignedPartitions>(id, AssignedPartitions.None)
{
    private readonly Dictionary<TopicIdPartition, string> _owners = [];
    private readonly Dictionary<string, ResolvedPattern> _patterns = new(StringComparer.Ordinal);

    public override GroupKind Kind => GroupKind.Consumer;

    public override string ProtocolType => ConsumerProtocol.Type;

    /// <summary>
    /// True if the log has a record of the group's topics from before Apache Kafka 4.1, which is then deleted.
    /// </summary>
    public bool HasOldTopicRecord { get; set; }

    public IReadOnlyDictionary<string, ResolvedPattern> Patterns => _patterns;

    /// <summary>The number of members that subscribe to each topic by name.</summary>
    public SubscriberCounts TopicSubscribers { get; } = new();

    public SubscriberCounts PatternSubscribers { get; } = new();

    public SubscriberCounts Assignors { get; } = new();

    /// <summary>The number of members that support each classic protocol.</summary>
    public SubscriberCounts ClassicSupporters { get; } = new();

    public int ClassicMemberCount { get; private set; }

    /// <summary>The member that has the partition and has not given it up yet; null if it is free.</summary>
    public string? Owner(TopicIdPartition partition) => _owners.GetValueOrDefault(partition);

    /// <summary>
    /// The topics and patterns to which members subscribe after some have left and possibly one has joined.
    /// </summary>
    /// <param name="resolved">New matches of patterns, which replace those of the group.</param>
    public (HashSet<string> Topics, HashSet<string> Patterns) SubscriptionAfter(
        IReadOnlyCollection<ConsumerMember> leaving,
        ConsumerMember? coming,
        IReadOnlyDictionary<string, ResolvedPattern>? resolved = null)
    {
        var topics = new SubscriberCounts();
        var patterns = new SubscriberCounts();
        foreach (ConsumerMember member in leaving)
        {
            topics.AddAll(member.Topics, 1);
            patterns.Add(member.Pattern, 1);
        }

        var names = new HashSet<string>(
            TopicSubscribers.Names.Where(topic => TopicSubscribers.Of(topic) > topics.Of(topic)),
            StringComparer.Ordinal);
        names.UnionWith(coming?.Topics ?? []);
        var used = new HashSet<string>(
            PatternSubscribers.Names.Where(pattern => PatternSubscribers.Of(pattern) > patterns.Of(pattern)),
            StringComparer.Ordinal);
        if (coming?.Pattern.Length > 0)
        {
            used.Add(coming.Pattern);
        }

        foreach (string pattern in used)
        {
            ResolvedPattern? matched = resolved?.GetValueOrDefault(pattern) ?? _patterns.GetValueOrDefault(pattern);
            names.UnionWith(matched?.Topics ?? []);
        }

        return (names, used);
    }

    public override bool IsSubscribedTo(string topic)
    {
        if (TopicSubscribers.Of(topic) > 0)
        {
            return true;
        }

        foreach (ResolvedPattern pattern in _patterns.Values)
        {
            if (pattern.Matches(topic))
            {
                return true;
            }
        }

        return false;
    }

    public override bool HasHadSince(string memberId, int epoch, string topic, TopicIdPartition partition) =>
        TryGetMember(memberId, out ConsumerMember? member)
        && (member.Assigned.TryFind(partition, out AssignedPartition assigned)
            || member.PendingRevocation.TryFind(partition, out assigned))
        && epoch >= assigned.Epoch;

    public override bool IsSameTarget(AssignedPartitions left, AssignedPartitions right) =>
        left.HasSamePartitions(right);

    public override CoordinatorRecord EpochRecord(int epoch, long metadataHash) =>
        ConsumerGroupRecords.Group(Id, epoch, metadataHash);

    public override CoordinatorRecord AssignmentEpochRecord(int epoch, long assignedAtMs) =>
        ConsumerGroupRecords.TargetEpoch(Id, epoch, assignedAtMs);

    public override CoordinatorRecord TargetRecord(string memberId, AssignedPartitions target) =>
        ConsumerGroupRecords.Target(Id, memberId, target);

    public override void AddMemberTombstones(List<CoordinatorRecord> records, string memberId) =>
        ConsumerGroupRecords.AddMemberTombstones(records, Id, memberId);

    public override void AddObsoleteTombstones(List<CoordinatorRecord> records)
    {
        if (HasOldTopicRecord)
        {
            records.Add(ConsumerGroupRecords.OldTopicsTombstone(Id));
        }
    }

    public override void AddTombstones(List<CoordinatorRecord> records)
    {
        foreach (string memberId in Members.Keys)
        {
            AddMemberTombstones(records, memberId);
        }

        records.Add(new(new ConsumerGroupTargetAssignmentMetadataKey { GroupId = Id }, null));
        records.AddRange(_patterns.Keys.Select(pattern => ConsumerGroupRecords.PatternTombstone(Id, pattern)));
        AddObsoleteTombstones(records);
        records.Add(new(new ConsumerGroupMetadataKey { GroupId = Id }, null));
    }

    /// <param name="resolved">Null if the pattern is no longer used.</param>
    public void SetPattern(string pattern, ResolvedPattern? resolved)
    {
        if (resolved is null)
        {
            _patterns.Remove(pattern);
        }
        else
        {
            _patterns[pattern] = resolved;
        }
    }

    protected override void Index(ConsumerMember member, int change)
    {
        IndexOwner(member.Assigned, member.Id, change);
        IndexOwner(member.PendingRevocation, member.Id, change);
        TopicSubscribers.AddAll(member.Topics, change);
        if (member.Pattern.Length > 0)
        {
            PatternSubscribers.Add(member.Pattern, change);
        }

        if (member.Assignor is not null)
        {
            Assignors.Add(member.Assignor, change);
        }

        if (member.Classic is not null)
        {
            ClassicMemberCount += change;
            foreach (MemberProtocol protocol in member.Classic.Protocols)
            {
                ClassicSupporters.Add(protocol.Name, change);
            }
        }
    }

    private void IndexOwner(AssignedPartitions partitions, string memberId, int change)
    {
        foreach (AssignedPartition partition in partitions.Items)
        {
            if (change > 0)
            {
                // After compaction, an old record of a previous owner may be replayed. The later record counts.
                _owners[partition.Id] = memberId;
            }
            else if (_owners.GetValueOrDefault(partition.Id) == memberId)
            {
                _owners.Remove(partition.Id);
            }
        }
    }
}
