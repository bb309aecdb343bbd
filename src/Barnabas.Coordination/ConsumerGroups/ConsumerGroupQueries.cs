using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>ConsumerGroupDescribe, versions 0 and 1, for the groups of one partition.</summary>
internal sealed class ConsumerGroupQueries(
    GroupDirectory groups, ConsumerAssignments targets, ICoordinatorTopics topics, LastRebalances rebalances)
{
    private const sbyte ClassicMember = 0;
    private const sbyte ConsumerMemberType = 1;

    public ConsumerGroupDescribeResponse.DescribedGroup Describe(string groupId)
    {
        if (!groups.TryFind(groupId, out ConsumerGroup? group))
        {
            return new ConsumerGroupDescribeResponse.DescribedGroup
            {
                GroupId = groupId,
                ErrorCode = (short)ErrorCode.GroupIdNotFound,
                ErrorMessage = groups.WhyNotFound(groupId, GroupKind.Consumer),
            };
        }

        LastRebalance? last = rebalances.Find(group);
        var described = new ConsumerGroupDescribeResponse.DescribedGroup
        {
            GroupId = groupId,
            GroupState = group.StateName,
            GroupEpoch = group.Epoch,
            AssignmentEpoch = group.AssignmentEpoch,
            AssignorName = targets.AssignorNameOf(group),
            LastRebalanceReason = last?.Why,
            LastRebalanceMs = last?.AtMs ?? -1,
        };
        foreach (ConsumerMember member in group.Members.Values)
        {
            described.Members.Add(new ConsumerGroupDescribeResponse.Member
            {
                MemberId = member.Id,
                InstanceId = member.InstanceId,
                RackId = member.RackId,
                MemberEpoch = member.Epoch,
                ClientId = member.ClientId,
                ClientHost = member.ClientHost,
                SubscribedTopicNames = [.. member.Topics],
                SubscribedTopicRegex = member.Pattern,
                // What the member has been asked to give up is still its own.
                Assignment = Named(member.Assigned.Union(member.PendingRevocation)),
                TargetAssignment = Named(group.Target(member.Id)),
                MemberType = member.Classic is null ? ConsumerMemberType : ClassicMember,
            });
        }

        return described;
    }

    // Topics that were deleted since are left out: their names are unknown.
    private ConsumerGroupDescribeResponse.Assignment Named(AssignedPartitions partitions)
    {
        var assignment = new ConsumerGroupDescribeResponse.Assignment();
        foreach ((Uuid topic, List<int> numbers) in partitions.ByTopic())
        {
            if (topics.TryGetName(topic, out string? name))
            {
                assignment.TopicPartitions.Add(new() { TopicId = topic, TopicName = name, Partitions = numbers });
            }
        }

        return assignment;
    }
}
