using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// FetchSnapshot (59): sends a snapshot in parts to a replica that is too far behind the metadata log (KIP-630).
/// </summary>
internal sealed class FetchSnapshotHandler(MetadataQuorum quorum) : MessageHandler<FetchSnapshotRequest>
{
    /// <summary>The maximum size of one response, regardless of the requested size.</summary>
    private const int BytesMax = 8 * 1024 * 1024;

    public override ApiKey Api => ApiKey.FetchSnapshot;

    protected override AccessRule<FetchSnapshotRequest> Requires => OnCluster(
        AccessOperation.ClusterAction, static (_, error) => new FetchSnapshotResponse { ErrorCode = error });

    protected override void Handle(Request request, FetchSnapshotRequest message)
    {
        if (quorum.Check(message.ClusterId, SnapshotMessages.IsOfMetadata(message)) is var error and not ErrorCode.None)
        {
            request.Reply(new FetchSnapshotResponse { ErrorCode = (short)error });
            return;
        }

        SnapshotId snapshot = SnapshotMessages.SnapshotOf(message);
        var call = new SnapshotCall(
            SnapshotMessages.ToInput(message),
            snapshot,
            message.Topics[0].Partitions[0].Position,
            Math.Clamp(message.MaxBytes, 1, BytesMax),
            response => request.Reply(
                SnapshotMessages.ToResponse(response, snapshot, request.Version)));
        quorum.Query((member, now) => member.Fetches.Serve(call, now), () => call.Respond(QuorumResponse.Unavailable));
    }
}
