using System.Runtime.InteropServices;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ShareFetch (78): acknowledges records, and acquires more for a member of a share group (KIP-932). Version 2 adds the
/// acquire mode (KIP-1206) and the renewal of locks (KIP-1222).
/// </summary>
internal sealed class ShareFetchHandler(GroupSupport support, Lazy<ShareServices> services)
    : ShareRequestHandler<ShareFetchRequest>(support, services)
{
    private const sbyte BatchOptimized = 0;
    private const sbyte RecordLimit = 1;

    /// <summary>While a bulk request waits, its connection is not read from, and may have ended unnoticed.</summary>
    private const int BulkWaitMsMax = 30_000;

    public override ApiKey Api => ApiKey.ShareFetch;

    protected override (string? Group, string? Member) SenderOf(ShareFetchRequest message) =>
        (message.GroupId, message.MemberId);

    protected override IApiMessage Refusal(ErrorCode error, string? message) =>
        new ShareFetchResponse { ErrorCode = (short)error, ErrorMessage = message };

    protected override void Handle(Request request, ShareFetchRequest message, string group, string member)
    {
        bool acknowledges = message.Topics.Exists(static topic =>
            topic.Partitions.Exists(static partition => partition.AcknowledgementBatches.Count > 0));
        if (Validate(message, acknowledges) is { } problem)
        {
            request.Reply(Refusal(ErrorCode.InvalidRequest, problem));
            return;
        }

        TimeSpan wait = TimeSpan.FromMilliseconds(
            Math.Clamp(message.MaxWaitMs, 0, request.IsLong ? BulkWaitMsMax : int.MaxValue));
        ErrorCode error = FindSession(request, message, group, member, out ShareSession? session);
        if (error == ErrorCode.ShareSessionLimitReached)
        {
            DelayedRefusal.Start(request, Refusal(error, null), wait);
            return;
        }

        if (session is null)
        {
            request.Reply(Refusal(error, null));
            return;
        }

        ShareJob job = ShareJob.Open(request, Services, session, message.ShareSessionEpoch);
        if (acknowledges)
        {
            AddAcknowledgements(message, job.Acknowledgements);
        }

        bool fetches = message.ShareSessionEpoch != ShareSession.FinalEpoch
            && message is { MaxRecords: > 0, MaxBytes: > 0 };
        job.Start(fetches ? TermsOf(request, message, session, wait) : null);
    }

    private static string? Validate(ShareFetchRequest message, bool acknowledges) => message switch
    {
        { IsRenewAck: true } and not { MaxBytes: 0, MinBytes: 0, MaxRecords: 0, MaxWaitMs: 0 } =>
            "maxBytes, minBytes, maxRecords and maxWaitMs must be set to 0 if isRenewAck is true.",
        { ShareAcquireMode: not (BatchOptimized or RecordLimit) } => "The acquire mode is unknown.",
        { ShareSessionEpoch: ShareSession.InitialEpoch } when acknowledges =>
            "The request that opens a share session must not acknowledge records.",
        _ => null,
    };

    private static void AddAcknowledgements(ShareFetchRequest message, ShareAcknowledgements acknowledgements)
    {
        foreach (ShareFetchRequest.FetchTopic topic in message.Topics)
        {
            foreach (ShareFetchRequest.FetchPartition partition in topic.Partitions)
            {
                acknowledgements.AddPartition(new TopicIdPartition(topic.TopicId, partition.PartitionIndex));
                foreach (ShareFetchRequest.AcknowledgementBatch batch in partition.AcknowledgementBatches)
                {
                    acknowledgements.AddBatch(
                        batch.FirstOffset,
                        batch.LastOffset,
                        CollectionsMarshal.AsSpan(batch.AcknowledgeTypes),
                        message.IsRenewAck);
                }
            }
        }
    }

    private ErrorCode FindSession(
        Request request, ShareFetchRequest message, string group, string member, out ShareSession? session)
    {
        ShareSessions sessions = Services.Delivery.Sessions;
        SessionChanges changes = request.Scratch<SessionChanges>();
        (List<TopicIdPartition> added, List<TopicIdPartition> forgotten) = (changes.Added, changes.Forgotten);
        added.Clear();
        forgotten.Clear();
        foreach (ShareFetchRequest.FetchTopic topic in message.Topics)
        {
            foreach (ShareFetchRequest.FetchPartition partition in topic.Partitions)
            {
                added.Add(new TopicIdPartition(topic.TopicId, partition.PartitionIndex));
            }
        }

        if (message.ShareSessionEpoch == ShareSession.InitialEpoch)
        {
            if (!request.IsLong)
            {
                sessions.Watch(request.Connection);
            }

            return sessions.Open(group, member, request.Connection, added, out session);
        }

        ErrorCode error = sessions.Continue(group, member, message.ShareSessionEpoch, out session);
        if (session is null || message.ShareSessionEpoch == ShareSession.FinalEpoch)
        {
            return error;
        }

        foreach (ShareFetchRequest.ForgottenTopic topic in message.ForgottenTopicsData)
        {
            forgotten.AddRange(topic.Partitions.Select(index => new TopicIdPartition(topic.TopicId, index)));
        }

        return sessions.Update(session, added, forgotten);
    }

    private ShareFetchTerms TermsOf(Request request, ShareFetchRequest message, ShareSession session, TimeSpan wait)
    {
        int bytesMax = Math.Min(message.MaxBytes, Services.BytesMax);
        if (request.Connection.Quotas is { IsEmpty: false } quotas)
        {
            long quotaBytes = quotas.LargestAmount(QuotaKind.Fetch, request.Context.Principal.Name, request.ClientId);
            bytesMax = (int)Math.Min(bytesMax, quotaBytes);
        }

        return new ShareFetchTerms(
            new AcquireTerms(
                session.MemberId, message.MaxRecords, message.BatchSize, message.ShareAcquireMode == RecordLimit),
            Math.Min(message.MinBytes, bytesMax),
            bytesMax,
            request.ReceivedAt,
            request.ReceivedAt + wait);
    }

    private sealed class SessionChanges
    {
        public List<TopicIdPartition> Added { get; } = [];

        public List<TopicIdPartition> Forgotten { get; } = [];
    }
}
