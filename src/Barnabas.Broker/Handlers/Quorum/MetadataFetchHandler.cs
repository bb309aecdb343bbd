using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Fetch (1) on the controller listener: voters and observers replicate the metadata log and learn of its leader
/// (KIP-595).
/// </summary>
internal sealed class MetadataFetchHandler(MetadataQuorum quorum) : MessageHandler<FetchRequest>
{
    /// <summary>
    /// The maximum size of one response, regardless of the requested size; a larger batch is sent alone.
    /// </summary>
    private const int BytesMax = 8 * 1024 * 1024;

    public override ApiKey Api => ApiKey.Fetch;

    protected override AccessRule<FetchRequest> Requires => OnCluster(
        AccessOperation.ClusterAction, static (_, error) => new FetchResponse { ErrorCode = error });

    protected override void Handle(Request request, FetchRequest message)
    {
        request.IsFromFollower = true;
        if (quorum.Check(message.ClusterId, FetchMessages.IsOfMetadata(message)) is var error and not ErrorCode.None)
        {
            request.Reply(new FetchResponse { ErrorCode = (short)error });
            return;
        }

        if (FetchMessages.ToInput(message) is not { } input)
        {
            var refusal = new QuorumResponse(new QuorumReply(ErrorCode.InvalidRequest, -1, BrokerId.None), null);
            request.Reply(FetchMessages.ToResponse(refusal, -1, request.Version));
            return;
        }

        VoterDisks? disks = null;
        var call = new FetchCall(
            input,
            message.Topics[0].Partitions[0].HighWatermark,
            Math.Clamp(message.MaxBytes, 0, BytesMax),
            TimeSpan.FromMilliseconds(Math.Max(0, message.MaxWaitMs)),
            Reply);
        bool isDiskFull = message.IsDiskFull;
        quorum.Query(Serve, () => call.Respond(QuorumResponse.Unavailable, -1));

        void Serve(QuorumMember member, MonotonicTime now)
        {
            if (member.Replica.Core.Voters.Contains(input.Replica))
            {
                disks = member.Disks;
                disks.OnFetch(input.Replica.Id, isDiskFull);
            }

            member.Fetches.Serve(call, now);
        }

        void Reply(QuorumResponse result, long start)
        {
            FetchResponse response = FetchMessages.ToResponse(result, start, request.Version);
            response.TestDisk = disks is { WantsTests: true };
            request.Reply(response);
        }
    }
}
