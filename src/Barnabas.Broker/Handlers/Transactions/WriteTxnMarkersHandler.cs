using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// WriteTxnMarkers (27): ends transactions in the partitions that this broker leads. Sent by transaction coordinators,
/// and by administrators to abort a hanging transaction (KIP-664). Version 2 contains the transaction version
/// (KIP-1228).
/// </summary>
internal sealed class WriteTxnMarkersHandler(EndTxnMarkerAppender markers) : MessageHandler<WriteTxnMarkersRequest>
{
    public override ApiKey Api => ApiKey.WriteTxnMarkers;

    protected override AccessRule<WriteTxnMarkersRequest> Requires => TransactionAdminAccess.WriteTxnMarkers;

    protected override void Handle(Request request, WriteTxnMarkersRequest message) =>
        markers.Append(message, request);
}
