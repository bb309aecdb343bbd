using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// Applies the records of consumer groups. Any record can create its group and member, because compaction keeps only
/// the last record of each key.
/// </summary>
internal sealed class ConsumerGroupReplay(GroupDirectory groups, ConsumerSessions sessions)
{
    public static bool Serves(short recordType) => recordType
        is (>= ConsumerGroupRecords.GroupType and <= ConsumerGroupRecords.AssignmentType)
        or ConsumerGroupRecords.PatternType;

    public void Replay(CoordinatorRecord record)
    {
        IRecordMessage? value = record.Value?.Message;
        string groupId = GroupOf(record.Key);
        ConsumerGroup? group = Find(groupId, isNeeded: value is not null);
        if (group is null)
        {
            return;
        }

        groups.Change(group, () => Apply(group, record));
        if (record.Key is ConsumerGroupMemberMetadataKey member && value is null)
        {
            // Not before: if the tombstone cannot be written, the member still exists and needs its deadlines.
            sessions.Forget(groupId, member.MemberId);
        }

        if (record.Key is ConsumerGroupMetadataKey && value is null)
        {
            groups.Remove(group);
        }
    }

    private static string GroupOf(IRecordMessage key) => key switch
    {
        ConsumerGroupMetadataKey of => of.GroupId,
        ConsumerGroupPartitionMetadataKey of => of.GroupId,
        ConsumerGroupMemberMetadataKey of => of.GroupId,
        ConsumerGroupTargetAssignmentMetadataKey of => of.GroupId,
        ConsumerGroupTargetAssignmentMemberKey of => of.GroupId,
        ConsumerGroupCurrentMemberAssignmentKey of => of.GroupId,
        ConsumerGroupRegularExpressionKey of => of.GroupId,
        _ => throw new InvariantBrokenException("only served records are replayed"),
    };

    private ConsumerGroup? Find(string groupId, bool isNeeded)
    {
        if (groups.TryFind(groupId, out ConsumerGroup? group) || !isNeeded)
        {
            return group;
        }

        // There is no such group, or a classic one without members.
        group = new ConsumerGroup(groupId);
        groups.Put(group);
        groups.Reserved.Release(groupId);
        return group;
    }

    /// <summary>Applies a record to a group, which need not be in the directory.</summary>
    public static void Apply(ConsumerGroup group, CoordinatorRecord record)
    {
        IRecordMessage? value = record.Value?.Message;
        switch (record.Key)
        {
            case ConsumerGroupMetadataKey when value is ConsumerGroupMetadataValue metadata:
                group.Epoch = metadata.Epoch;
                group.MetadataHash = metadata.MetadataHash;
                break;
            case ConsumerGroupPartitionMetadataKey:
                group.HasOldTopicRecord = value is not null;
                break;
            case ConsumerGroupMemberMetadataKey member when value is null:
                group.Remove(member.MemberId);
                break;
            case ConsumerGroupMemberMetadataKey member:
                group.Put(With(MemberOf(group, member.MemberId), (ConsumerGroupMemberMetadataValue)value));
                break;
            case ConsumerGroupTargetAssignmentMetadataKey:
                var target = (ConsumerGroupTargetAssignmentMetadataValue?)value;
                group.SetAssignmentEpoch(target?.AssignmentEpoch ?? -1, target?.AssignmentTimestamp ?? 0);
                break;
            case ConsumerGroupTargetAssignmentMemberKey member:
                group.SetTarget(member.MemberId, Target((ConsumerGroupTargetAssignmentMemberValue?)value));
                break;
            case ConsumerGroupCurrentMemberAssignmentKey member:
                ApplyAssignment(group, member.MemberId, (ConsumerGroupCurrentMemberAssignmentValue?)value);
                break;
            case ConsumerGroupRegularExpressionKey pattern:
                var resolved = (ConsumerGroupRegularExpressionValue?)value;
                group.SetPattern(pattern.RegularExpression, resolved is null
                    ? null
                    : new ResolvedPattern(
                        ConsumerMember.Sorted(resolved.Topics), resolved.Version, resolved.Timestamp));
                break;
        }
    }

    private static void ApplyAssignment(
        ConsumerGroup group, string memberId, ConsumerGroupCurrentMemberAssignmentValue? value)
    {
        if (value is not null)
        {
            ConsumerMemberState state = (ConsumerMemberState)value.State;
            group.Put(MemberOf(group, memberId) with
            {
                Epoch = value.MemberEpoch,
                PreviousEpoch = value.PreviousMemberEpoch,
                State = Enum.IsDefined(state) ? state : ConsumerMemberState.Unknown,
                Assigned = Partitions(value.AssignedPartitions, value.MemberEpoch),
                PendingRevocation = Partitions(value.PartitionsPendingRevocation, value.MemberEpoch),
            });
        }
        else if (group.TryGetMember(memberId, out ConsumerMember? member))
        {
            // The other tombstones of the member follow. Its partitions are free from here on.
            group.Put(new ConsumerMember(memberId) with
            {
                InstanceId = member.InstanceId,
                Topics = member.Topics,
                Pattern = member.Pattern,
                Epoch = -1,
                PreviousEpoch = -1,
            });
        }
    }

    private static ConsumerMember MemberOf(ConsumerGroup group, string memberId) =>
        group.TryGetMember(memberId, out ConsumerMember? member) ? member : new ConsumerMember(memberId);

    private static ConsumerMember With(ConsumerMember member, ConsumerGroupMemberMetadataValue value) => member with
    {
        InstanceId = value.InstanceId,
        RackId = value.RackId,
        ClientId = value.ClientId,
        ClientHost = value.ClientHost,
        Topics = ConsumerMember.Sorted(value.SubscribedTopicNames),
        Pattern = value.SubscribedTopicRegex ?? "",
        RebalanceTimeoutMs = value.RebalanceTimeoutMs,
        Assignor = value.ServerAssignor,
        Classic = value.ClassicMemberMetadata is { } classic
            ? new ClassicProtocols(
                classic.SessionTimeoutMs,
                [.. classic.SupportedProtocols.Select(static one => new MemberProtocol(one.Name, one.Metadata))])
            : null,
    };

    private static AssignedPartitions? Target(ConsumerGroupTargetAssignmentMemberValue? value)
    {
        if (value is null)
        {
            return null;
        }

        var partitions = new List<AssignedPartition>();
        foreach (ConsumerGroupTargetAssignmentMemberValue.TopicPartition topic in value.TopicPartitions)
        {
            foreach (int partition in topic.Partitions)
            {
                partitions.Add(new AssignedPartition(new TopicIdPartition(topic.TopicId, partition), 0));
            }
        }

        return AssignedPartitions.Of(partitions);
    }

    private static AssignedPartitions Partitions(
        List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> topics, int memberEpoch)
    {
        var partitions = new List<AssignedPartition>();
        foreach (ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions topic in topics)
        {
            for (int i = 0; i < topic.Partitions.Count; i++)
            {
                // Older records do not contain the epochs; the member's own epoch is safe then. An absent static member
                // has -2.
                int epoch = topic.AssignmentEpochs is { } epochs && epochs.Count == topic.Partitions.Count
                    ? epochs[i]
                    : Math.Max(memberEpoch, 0);
                partitions.Add(new AssignedPartition(new TopicIdPartition(topic.TopicId, topic.Partitions[i]), epoch));
            }
        }

        return AssignedPartitions.Of(partitions);
    }
}
