using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// BrokerHeartbeat (63): keeps a broker's session with the active controller. The end of the connection is the first
/// sign that the broker has died. Decided by the controller.
/// </summary>
internal sealed class BrokerHeartbeatHandler(IControllerChannel controller, BrokerFailureDetector? detector)
    : MessageHandler<BrokerHeartbeatRequest>
{
    public override ApiKey Api => ApiKey.BrokerHeartbeat;

    protected override AccessRule<BrokerHeartbeatRequest> Requires => OnCluster(
        AccessOperation.ClusterAction, static (_, error) => new BrokerHeartbeatResponse { ErrorCode = error });

    protected override void Handle(Request request, BrokerHeartbeatRequest message)
    {
        detector?.OnHeartbeat(request.Connection, message);
        ControllerRequests.Submit(
            controller, request, new BrokerHeartbeatCommand(message), static done => done.Response);
    }
}
