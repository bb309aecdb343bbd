using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// DescribeGroups (15): members and assignments of classic groups. Version 3 adds authorized operations (KIP-430); from
/// version 6 a group that does not exist is an error (KIP-1043).
/// </summary>
internal sealed class DescribeGroupsHandler(GroupCoordinator groups) : MessageHandler<DescribeGroupsRequest>
{
    public override ApiKey Api => ApiKey.DescribeGroups;

    protected override AccessRule<DescribeGroupsRequest> Requires => GroupAccess.DescribeGroups;

    protected override bool IsLong(short version, DescribeGroupsRequest message) => true;

    protected override void Handle(Request request, DescribeGroupsRequest message)
    {
        RepeatedNames.Limit(message.Groups, static name => name);
        groups.DescribeGroups(
            message,
            GroupContext.Of(request),
            message.IncludeAuthorizedOperations ? new WithOperations(request) : request);
    }

    private sealed class WithOperations(Request request) : IReplyTo<DescribeGroupsResponse>
    {
        public void Reply(DescribeGroupsResponse response)
        {
            foreach (DescribeGroupsResponse.DescribedGroup group in response.Groups)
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
