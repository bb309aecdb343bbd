using System.Runtime.InteropServices;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ShareAcknowledge (79): acknowledges records without fetching more, and closes share sessions. Locks can be renewed
/// since version 2 (KIP-1222).
/// </summary>
internal sealed class ShareAcknowledgeHandler(GroupSupport support, Lazy<ShareServices> services)
    : ShareRequestHandler<ShareAcknowledgeRequest>(support, services)
{
    public override ApiKey Api => ApiKey.ShareAcknowledge;

    protected override (string? Group, string? Member) SenderOf(ShareAcknowledgeRequest message) =>
        (message.GroupId, message.MemberId);

    protected override IApiMessage Refusal(ErrorCode error, string? message) =>
        new ShareAcknowledgeResponse { ErrorCode = (short)error, ErrorMessage = message };

    protected override void Handle(Request request, ShareAcknowledgeRequest message, string group, string member)
    {
        ShareSession? session = null;
        ErrorCode error = message.ShareSessionEpoch == ShareSession.InitialEpoch
            ? ErrorCode.InvalidShareSessionEpoch
            : Services.Delivery.Sessions.Continue(group, member, message.ShareSessionEpoch, out session);
        if (session is null)
        {
            request.Reply(Refusal(error, null));
            return;
        }

        ShareJob job = ShareJob.Open(request, Services, session, message.ShareSessionEpoch);
        foreach (ShareAcknowledgeRequest.AcknowledgeTopic topic in message.Topics)
        {
            foreach (ShareAcknowledgeRequest.AcknowledgePartition partition in topic.Partitions)
            {
                job.Acknowledgements.AddPartition(new TopicIdPartition(topic.TopicId, partition.PartitionIndex));
                foreach (ShareAcknowledgeRequest.AcknowledgementBatch batch in partition.AcknowledgementBatches)
                {
                    job.Acknowledgements.AddBatch(
                        batch.FirstOffset,
                        batch.LastOffset,
                        CollectionsMarshal.AsSpan(batch.AcknowledgeTypes),
                        message.IsRenewAck);
                }
            }
        }

        job.Start(terms: null);
    }
}
