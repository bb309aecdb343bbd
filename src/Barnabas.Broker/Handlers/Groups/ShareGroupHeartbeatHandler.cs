using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ShareGroupHeartbeat (76): keeps the session of a member of a share group, and returns its assignment (KIP-932).
/// </summary>
internal sealed class ShareGroupHeartbeatHandler(GroupCoordinator groups, GroupSupport support)
    : MessageHandler<ShareGroupHeartbeatRequest>
{
    public override ApiKey Api => ApiKey.ShareGroupHeartbeat;

    protected override AccessRule<ShareGroupHeartbeatRequest> Requires => ShareGroupAccess.Heartbeat;

    protected override void Handle(Request request, ShareGroupHeartbeatRequest message)
    {
        if (support.HasShareGroups)
        {
            groups.ShareGroupHeartbeat(message, GroupContext.Of(request), request);
        }
        else
        {
            request.Reply(new ShareGroupHeartbeatResponse { ErrorCode = (short)ErrorCode.UnsupportedVersion });
        }
    }
}
