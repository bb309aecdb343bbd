using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ConsumerGroupHeartbeat (68): keeps the session of a member of a consumer group, and returns its assignment
/// (KIP-848).
/// </summary>
internal sealed class ConsumerGroupHeartbeatHandler(GroupCoordinator groups, GroupSupport support)
    : MessageHandler<ConsumerGroupHeartbeatRequest>
{
    public override ApiKey Api => ApiKey.ConsumerGroupHeartbeat;

    protected override AccessRule<ConsumerGroupHeartbeatRequest> Requires => GroupAccess.ConsumerGroupHeartbeat;

    protected override void Handle(Request request, ConsumerGroupHeartbeatRequest message)
    {
        if (support.HasConsumerGroups)
        {
            groups.ConsumerGroupHeartbeat(message, GroupContext.OfMember(request), request);
        }
        else
        {
            request.Reply(new ConsumerGroupHeartbeatResponse { ErrorCode = (short)ErrorCode.UnsupportedVersion });
        }
    }
}
