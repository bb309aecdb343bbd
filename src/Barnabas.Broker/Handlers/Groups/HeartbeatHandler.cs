using Barnabas.Coordination;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Heartbeat (12): keeps the session of a member, and tells it when a rebalance has begun.</summary>
internal sealed class HeartbeatHandler(GroupCoordinator groups) : GroupExchangeHandler<HeartbeatExchange>(groups)
{
    private static readonly Permission Member = Permission.Group(AccessOperation.Read);

    public override ApiKey Api => ApiKey.Heartbeat;

    public override AccessRule Access { get; } = AccessRule.InHandler(Member);

    public override bool Handle(Request request, Span<byte> frame, int bodyStart)
    {
        if (request.Authorizer is not null
            && HeartbeatRequestReader.TryOpen(frame, bodyStart, request.Version, out HeartbeatRequestReader reader)
            && !request.Allows(Member, reader.GroupId))
        {
            request.Reply(new HeartbeatResponse { ErrorCode = (short)Member.Error });
            return true;
        }

        return base.Handle(request, frame, bodyStart);
    }
}
