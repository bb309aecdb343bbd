using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>The records of consumer groups, as Apache Kafka 4.4 writes them; all values have version 0.</summary>
internal static class ConsumerGroupRecords
{
    public const short GroupType = 3;
    public const short OldTopicsType = 4;
    public const short MemberType = 5;
    public const short TargetMetadataType = 6;
    public const short TargetMemberType = 7;
    public const short AssignmentType = 8;
    public const short PatternType = 16;

    public static bool Serves(short recordType) => recordType is (>= GroupType and <= AssignmentType) or PatternType;

    /// <summary>The group epoch, and the hash of the topics for which it was incremented.</summary>
    public static CoordinatorRecord Group(string groupId, int epoch, long metadataHash) => Write(
        new ConsumerGroupMetadataKey { GroupId = groupId },
        new ConsumerGroupMetadataValue { Epoch = epoch, MetadataHash = metadataHash });

    public static CoordinatorRecord OldTopicsTombstone(string groupId) =>
        new(new ConsumerGroupPartitionMetadataKey { GroupId = groupId }, null);

    public static CoordinatorRecord Member(string groupId, ConsumerMember member) => Write(
        new ConsumerGroupMemberMetadataKey { GroupId = groupId, MemberId = member.Id },
        new ConsumerGroupMemberMetadataValue
        {
            InstanceId = member.InstanceId,
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            SubscribedTopicNames = [.. member.Topics],
            SubscribedTopicRegex = member.Pattern,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            ServerAssignor = member.Assignor,
            ClassicMemberMetadata = member.Classic is null ? null : Classic(member.Classic),
        });

    /// <summary>The current assignment of a member.</summary>
    public static CoordinatorRecord Assignment(string groupId, ConsumerMember member) => Write(
        new ConsumerGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = member.Id },
        new ConsumerGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = member.Epoch,
            PreviousMemberEpoch = member.PreviousEpoch,
            State = (sbyte)member.State,
            AssignedPartitions = WithEpochs(member.Assigned),
            PartitionsPendingRevocation = WithEpochs(member.PendingRevocation),
        });

    /// <summary>The target assignment of a member.</summary>
    public static CoordinatorRecord Target(string groupId, string memberId, AssignedPartitions target)
    {
        var value = new ConsumerGroupTargetAssignmentMemberValue();
        foreach ((Uuid topic, List<int> partitions) in target.ByTopic())
        {
            value.TopicPartitions.Add(new() { TopicId = topic, Partitions = partitions });
        }

        return Write(new ConsumerGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId }, value);
    }

    /// <param name="assignedAtMs">0 if the next assignment need not wait.</param>
    public static CoordinatorRecord TargetEpoch(string groupId, int epoch, long assignedAtMs) => Write(
        new ConsumerGroupTargetAssignmentMetadataKey { GroupId = groupId },
        new ConsumerGroupTargetAssignmentMetadataValue
        {
            AssignmentEpoch = epoch,
            AssignmentTimestamp = assignedAtMs,
        });

    public static CoordinatorRecord Pattern(string groupId, string pattern, ResolvedPattern resolved) => Write(
        new ConsumerGroupRegularExpressionKey { GroupId = groupId, RegularExpression = pattern },
        new ConsumerGroupRegularExpressionValue
        {
            Topics = [.. resolved.Topics],
            Version = resolved.Version,
            Timestamp = resolved.TimestampMs,
        });

    public static CoordinatorRecord PatternTombstone(string groupId, string pattern) =>
        new(new ConsumerGroupRegularExpressionKey { GroupId = groupId, RegularExpression = pattern }, null);

    /// <summary>The tombstones for one member, in the order that Apache Kafka requires.</summary>
    public static void AddMemberTombstones(List<CoordinatorRecord> records, string groupId, string memberId)
    {
        records.Add(new(
            new ConsumerGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = memberId }, null));
        records.Add(new(new ConsumerGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId }, null));
        records.Add(new(new ConsumerGroupMemberMetadataKey { GroupId = groupId, MemberId = memberId }, null));
    }

    private static CoordinatorRecord Write(IRecordMessage key, IRecordMessage value) =>
        new(key, new MessageAndVersion(value, 0));

    private static List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> WithEpochs(
        AssignedPartitions partitions)
    {
        var topics = new List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions>();
        foreach ((Uuid topic, List<int> numbers) in partitions.ByTopic())
        {
            topics.Add(new() { TopicId = topic, Partitions = numbers, AssignmentEpochs = [] });
        }

        int at = 0;
        foreach (ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions topic in topics)
        {
            for (int i = 0; i < topic.Partitions.Count; i++)
            {
                topic.AssignmentEpochs!.Add(partitions.Items[at++].Epoch);
            }
        }

        return topics;
    }

    private static ConsumerGroupMemberMetadataValue.ClassicMemberMetadataData Classic(ClassicProtocols classic)
    {
        var value = new ConsumerGroupMemberMetadataValue.ClassicMemberMetadataData
        {
            SessionTimeoutMs = classic.SessionTimeoutMs,
        };
        foreach (MemberProtocol protocol in classic.Protocols)
        {
            value.SupportedProtocols.Add(new() { Name = protocol.Name, Metadata = protocol.Metadata });
        }

        return value;
    }
}
