using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// Applies the records of share groups. Any record can create its member, because compaction keeps only the last record
/// of each key.
/// </summary>
internal static class ShareGroupReplay
{
    public static RecordSubject SubjectOf(IRecordMessage key) => key switch
    {
        ShareGroupMetadataKey of => new(of.GroupId, IsGroup: true),
        ShareGroupMemberMetadataKey of => new(of.GroupId, of.MemberId),
        ShareGroupTargetAssignmentMetadataKey of => new(of.GroupId),
        ShareGroupTargetAssignmentMemberKey of => new(of.GroupId),
        ShareGroupCurrentMemberAssignmentKey of => new(of.GroupId),
        ShareGroupStatePartitionMetadataKey of => new(of.GroupId),
        _ => throw new InvariantBrokenException("only records of share groups are replayed"),
    };

    public static void Apply(ShareGroup group, CoordinatorRecord record)
    {
        IRecordMessage? value = record.Value?.Message;
        // A member that moves to its target changes nothing for the others.
        group.IsComplete &= record.Key is ShareGroupCurrentMemberAssignmentKey;
        switch (record.Key)
        {
            case ShareGroupMetadataKey when value is ShareGroupMetadataValue metadata:
                group.Epoch = metadata.Epoch;
                group.MetadataHash = metadata.MetadataHash;
                break;
            case ShareGroupMemberMetadataKey member when value is ShareGroupMemberMetadataValue metadata:
                group.Put(MemberOf(group, member.MemberId) with
                {
                    RackId = metadata.RackId,
                    ClientId = metadata.ClientId,
                    ClientHost = metadata.ClientHost,
                    Topics = SubscribedTopics.Sorted(metadata.SubscribedTopicNames),
                });
                break;
            case ShareGroupMemberMetadataKey member:
                group.Remove(member.MemberId);
                break;
            case ShareGroupTargetAssignmentMetadataKey:
                var epoch = (ShareGroupTargetAssignmentMetadataValue?)value;
                group.SetAssignmentEpoch(epoch?.AssignmentEpoch ?? -1, epoch?.AssignmentTimestamp ?? 0);
                break;
            case ShareGroupTargetAssignmentMemberKey member:
                group.SetTarget(member.MemberId, value is ShareGroupTargetAssignmentMemberValue target
                    ? AssignedPartitions.Of(target.TopicPartitions, static topic => (topic.TopicId, topic.Partitions))
                    : null);
                break;
            // The tombstone is followed by that of the member.
            case ShareGroupCurrentMemberAssignmentKey member when value is ShareGroupCurrentMemberAssignmentValue now:
                group.Put(MemberOf(group, member.MemberId) with
                {
                    Epoch = now.MemberEpoch,
                    PreviousEpoch = now.PreviousMemberEpoch,
                    Assigned = AssignedPartitions.Of(
                        now.AssignedPartitions, static topic => (topic.TopicId, topic.Partitions)),
                });
                break;
            case ShareGroupStatePartitionMetadataKey:
                group.Topics = value is ShareGroupStatePartitionMetadataValue topics ? Read(topics) : ShareTopics.None;
                break;
        }
    }

    private static ShareMember MemberOf(ShareGroup group, string memberId) =>
        group.Members.GetValueOrDefault(memberId) ?? new ShareMember(memberId);

    private static ShareTopics Read(ShareGroupStatePartitionMetadataValue value) => new(
        Read(value.InitializingTopics),
        Read(value.InitializedTopics),
        value.DeletingTopics.ToImmutableSortedDictionary(
            static topic => topic.TopicId, static topic => topic.TopicName));

    private static ImmutableSortedDictionary<Uuid, ShareTopic> Read(
        List<ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo> topics) =>
        topics.ToImmutableSortedDictionary(
            static topic => topic.TopicId, static topic => new ShareTopic(topic.TopicName, [.. topic.Partitions]));
}
