using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>ShareGroupDescribe, version 1, for the groups of one partition.</summary>
internal sealed class ShareGroupQueries(GroupDirectory groups, ICoordinatorTopics topics, LastRebalances rebalances)
{
    public ShareGroupDescribeResponse.DescribedGroup Describe(string groupId)
    {
        var described = new ShareGroupDescribeResponse.DescribedGroup { GroupId = groupId };
        if (!groups.TryFind(groupId, out ShareGroup? group))
        {
            described.ErrorCode = (short)ErrorCode.GroupIdNotFound;
            described.ErrorMessage = groups.WhyNotFound(groupId, GroupKind.Share);
            return described;
        }

        described.GroupState = group.StateName;
        described.GroupEpoch = group.Epoch;
        described.AssignmentEpoch = group.AssignmentEpoch;
        described.AssignorName = SimpleAssignor.AssignorName;
        described.Members = [.. group.Members.Values.Select(Describe)];
        if (rebalances.Find(group) is { } last)
        {
            (described.LastRebalanceReason, described.LastRebalanceMs) = last;
        }

        return described;
    }

    private ShareGroupDescribeResponse.Member Describe(ShareMember member)
    {
        var described = new ShareGroupDescribeResponse.Member
        {
            MemberId = member.Id,
            RackId = member.RackId,
            MemberEpoch = member.Epoch,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            SubscribedTopicNames = [.. member.Topics],
        };
        foreach ((Uuid topic, List<int> partitions) in member.Assigned.ByTopic())
        {
            // A deleted topic has no name, and is left out.
            if (topics.TryGetName(topic, out string? name))
            {
                described.Assignment.TopicPartitions.Add(
                    new() { TopicId = topic, TopicName = name, Partitions = partitions });
            }
        }

        return described;
    }
}
