using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>The records of share groups, as Apache Kafka 4.4 writes them; all values have version 0.</summary>
internal static class ShareGroupRecords
{
    private const short FirstType = 10;
    private const short LastType = 15;

    public static bool Serves(short recordType) => recordType is >= FirstType and <= LastType;

    public static CoordinatorRecord Group(string groupId, int epoch, long metadataHash) => Write(
        new ShareGroupMetadataKey { GroupId = groupId },
        new ShareGroupMetadataValue { Epoch = epoch, MetadataHash = metadataHash });

    public static CoordinatorRecord Member(string groupId, ShareMember member) => Write(
        new ShareGroupMemberMetadataKey { GroupId = groupId, MemberId = member.Id },
        new ShareGroupMemberMetadataValue
        {
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            SubscribedTopicNames = [.. member.Topics],
        });

    /// <summary>The current assignment of a member.</summary>
    public static CoordinatorRecord Assignment(string groupId, ShareMember member) => Write(
        new ShareGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = member.Id },
        new ShareGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = member.Epoch,
            PreviousMemberEpoch = member.PreviousEpoch,
            State = (sbyte)MemberState.Stable,
            AssignedPartitions = member.Assigned.ByTopic().ConvertAll<
                ShareGroupCurrentMemberAssignmentValue.TopicPartitions>(
                static topic => new() { TopicId = topic.Topic, Partitions = topic.Partitions }),
        });

    public static CoordinatorRecord Target(string groupId, string memberId, AssignedPartitions target) => Write(
        new ShareGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId },
        new ShareGroupTargetAssignmentMemberValue
        {
            TopicPartitions = target.ByTopic().ConvertAll<ShareGroupTargetAssignmentMemberValue.TopicPartition>(
                static topic => new() { TopicId = topic.Topic, Partitions = topic.Partitions }),
        });

    public static CoordinatorRecord TargetEpoch(string groupId, int epoch, long assignedAtMs) => Write(
        new ShareGroupTargetAssignmentMetadataKey { GroupId = groupId },
        new ShareGroupTargetAssignmentMetadataValue { AssignmentEpoch = epoch, AssignmentTimestamp = assignedAtMs });

    public static CoordinatorRecord Topics(string groupId, ShareTopics topics) => Write(
        new ShareGroupStatePartitionMetadataKey { GroupId = groupId },
        new ShareGroupStatePartitionMetadataValue
        {
            InitializingTopics = [.. topics.Initializing.Select(Info)],
            InitializedTopics = [.. topics.Initialized.Select(Info)],
            DeletingTopics =
            [
                .. topics.Deleting.Select(static topic =>
                    new ShareGroupStatePartitionMetadataValue.TopicInfo
                    {
                        TopicId = topic.Key,
                        TopicName = topic.Value,
                    }),
            ],
        });

    private static ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo Info(
        KeyValuePair<Uuid, ShareTopic> topic) =>
        new() { TopicId = topic.Key, TopicName = topic.Value.Name, Partitions = [.. topic.Value.Partitions] };

    private static CoordinatorRecord Write(IRecordMessage key, IRecordMessage value) =>
        new(key, new MessageAndVersion(value, 0));
}
