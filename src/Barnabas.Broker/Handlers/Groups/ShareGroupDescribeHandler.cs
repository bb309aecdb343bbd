using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ShareGroupDescribe (77): the members of share groups with their assignments (KIP-932).
/// </summary>
internal sealed class ShareGroupDescribeHandler(GroupCoordinator groups, GroupSupport support)
    : MessageHandler<ShareGroupDescribeRequest>
{
    public override ApiKey Api => ApiKey.ShareGroupDescribe;

    protected override AccessRule<ShareGroupDescribeRequest> Requires => ShareGroupAccess.DescribeGroups;

    protected override bool IsLong(short version, ShareGroupDescribeRequest message) => true;

    protected override void Handle(Request request, ShareGroupDescribeRequest message)
    {
        RepeatedNames.Limit(message.GroupIds, static name => name);
        if (support.HasShareGroups)
        {
            groups.DescribeShareGroups(
                message, message.IncludeAuthorizedOperations ? new WithOperations(request) : request);
            return;
        }

        request.Reply(new ShareGroupDescribeResponse
        {
            Groups = message.GroupIds.ConvertAll<ShareGroupDescribeResponse.DescribedGroup>(
                static groupId => new() { GroupId = groupId, ErrorCode = (short)ErrorCode.UnsupportedVersion }),
        });
    }

    private sealed class WithOperations(Request request) : IReplyTo<ShareGroupDescribeResponse>
    {
        public void Reply(ShareGroupDescribeResponse response)
        {
            response.Groups.FindAll(static group => group.ErrorCode == (short)ErrorCode.None).ForEach(group =>
                group.AuthorizedOperations = AuthorizedOperations.OnGroup(request, group.GroupId));
            request.Reply(response);
        }
    }
}
