using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// StreamsGroupTopologyDescriptionUpdate (93): Apache Kafka passes the processor graph of an application to a Java
/// plugin (KIP-1331). The response is that of a broker without one. Clients do not send the request, because no
/// heartbeat response asks for it.
/// </summary>
internal sealed class StreamsGroupTopologyDescriptionUpdateHandler
    : MessageHandler<StreamsGroupTopologyDescriptionUpdateRequest>
{
    public override ApiKey Api => ApiKey.StreamsGroupTopologyDescriptionUpdate;

    protected override AccessRule<StreamsGroupTopologyDescriptionUpdateRequest> Requires =>
        StreamsGroupAccess.DescriptionUpdate;

    protected override void Handle(Request request, StreamsGroupTopologyDescriptionUpdateRequest message) =>
        request.Reply(new StreamsGroupTopologyDescriptionUpdateResponse
        {
            ErrorCode = (short)ErrorCode.UnsupportedVersion,
            ErrorMessage = "The broker has no streams group topology description plugin configured.",
        });
}
