using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ConsumerGroupDescribe (69): the members of consumer groups with their current and target assignments (KIP-848).
/// Version 1 shows which members still use the classic protocol (KIP-1099).
/// </summary>
internal sealed class ConsumerGroupDescribeHandler(GroupCoordinator groups, GroupSupport support)
    : MessageHandler<ConsumerGroupDescribeRequest>
{
    public override ApiKey Api => ApiKey.ConsumerGroupDescribe;

    protected override AccessRule<ConsumerGroupDescribeRequest> Requires => GroupAccess.ConsumerGroupDescribe;

    protected override bool IsLong(short version, ConsumerGroupDescribeRequest message) => true;

    protected override void Handle(Request request, ConsumerGroupDescribeRequest message)
    {
        RepeatedNames.Limit(message.GroupIds, static name => name);
        if (support.HasConsumerGroups)
        {
            groups.DescribeConsumerGroups(
                message,
                message.IncludeAuthorizedOperations ? new WithOperations(request) : request);
            return;
        }

        var response = new ConsumerGroupDescribeResponse();
        foreach (string groupId in message.GroupIds)
        {
            response.Groups.Add(new() { GroupId = groupId, ErrorCode = (short)ErrorCode.UnsupportedVersion });
        }

        request.Reply(response);
    }

    private sealed class WithOperations(Request request) : IReplyTo<ConsumerGroupDescribeResponse>
    {
        public void Reply(ConsumerGroupDescribeResponse response)
        {
            foreach (ConsumerGroupDescribeResponse.DescribedGroup group in response.Groups)
            {
                if (group.ErrorCode == (short)ErrorCode.None)
                {
                    group.AuthorizedOperations = AuthorizedOperations.OnGroup(request, group.GroupId);
                }
            }

            request.Reply(response);
        }
    }
}
