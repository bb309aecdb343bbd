using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>Reads the descriptions of classic, consumer and share groups.</summary>
internal static class GroupReader
{
    public static DescribedGroup Read(ConsumerGroupDescribeResponse.DescribedGroup group) => new(
        (ErrorCode)group.ErrorCode,
        group.ErrorMessage,
        new GroupDescription(
            group.GroupId,
            group.GroupState,
            ConsumerProtocol.Type,
            group.AssignorName,
            [
                .. group.Members.Select(static member => new GroupMemberDescription(
                    member.MemberId, member.InstanceId, member.ClientId, member.ClientHost, Read(member.Assignment))
                {
                    Epoch = member.MemberEpoch,
                    IsUpgraded = member.MemberType < 0 ? null : member.MemberType > 0,
                    TargetAssignment = Read(member.TargetAssignment),
                    Topics = member.SubscribedTopicNames,
                }),
            ])
        {
            Type = "consumer",
            Epoch = group.GroupEpoch,
            TargetAssignmentEpoch = group.AssignmentEpoch,
            AuthorizedOperations = AuthorizedOperations.Read(group.AuthorizedOperations),
            LastRebalanceReason = group.LastRebalanceReason,
            LastRebalanceTime = TimeOf(group.LastRebalanceMs),
        });

    public static DescribedGroup Read(ShareGroupDescribeResponse.DescribedGroup group) => new(
        (ErrorCode)group.ErrorCode,
        group.ErrorMessage,
        new GroupDescription(
            group.GroupId,
            group.GroupState,
            "share",
            group.AssignorName,
            [
                .. group.Members.Select(static member => new GroupMemberDescription(
                    member.MemberId, null, member.ClientId, member.ClientHost, Read(member.Assignment))
                {
                    Epoch = member.MemberEpoch,
                    Topics = member.SubscribedTopicNames,
                }),
            ])
        {
            Type = "share",
            Epoch = group.GroupEpoch,
            TargetAssignmentEpoch = group.AssignmentEpoch,
            AuthorizedOperations = AuthorizedOperations.Read(group.AuthorizedOperations),
        });

    public static DescribedGroup Read(DescribeGroupsResponse.DescribedGroup group)
    {
        if ((ErrorCode)group.ErrorCode == ErrorCode.GroupIdNotFound)
        {
            // Brokers before 4.0 describe an unknown group like this instead of returning an error.
            return new DescribedGroup(ErrorCode.None, null, new GroupDescription(group.GroupId, "Dead", "", "", []));
        }

        bool consumers = group.ProtocolType == ConsumerProtocol.Type;
        return new DescribedGroup(
            (ErrorCode)group.ErrorCode,
            group.ErrorMessage,
            new GroupDescription(
                group.GroupId,
                group.GroupState,
                group.ProtocolType,
                group.ProtocolData,
                [
                    .. group.Members.Select(member => new GroupMemberDescription(
                        member.MemberId,
                        member.GroupInstanceId,
                        member.ClientId,
                        member.ClientHost,
                        consumers ? ConsumerProtocol.ReadAssignment(member.MemberAssignment).Partitions : [])),
                ])
            {
                AuthorizedOperations = AuthorizedOperations.Read(group.AuthorizedOperations),
                LastRebalanceReason = group.LastRebalanceReason,
                LastRebalanceTime = TimeOf(group.LastRebalanceMs),
            });
    }

    public static DateTimeOffset? TimeOf(long unixMilliseconds) =>
        unixMilliseconds < 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds);

    private static List<TopicPartition> Read(ConsumerGroupDescribeResponse.Assignment assignment) =>
    [
        .. assignment.TopicPartitions.SelectMany(static topic =>
            topic.Partitions.Select(partition => new TopicPartition(topic.TopicName, partition))),
    ];

    private static List<TopicPartition> Read(ShareGroupDescribeResponse.Assignment assignment) =>
    [
        .. assignment.TopicPartitions.SelectMany(static topic =>
            topic.Partitions.Select(partition => new TopicPartition(topic.TopicName, partition))),
    ];
}
