using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>A member of a share group, request by request. Acknowledgements are for partition 0.</summary>
internal sealed class RawShareMember(TestNode node, string group, Uuid topic, string member, short version = 2)
    : IDisposable
{
    public RawConnection Connection { get; } = node.Connect();

    /// <summary>Of the next request.</summary>
    public int Epoch { get; set; }

    public int Partitions { get; init; } = 1;

    /// <summary>Such as <c>0-2x1 5-5x2</c>: offsets, and how often they have been delivered.</summary>
    public static string Describe(ShareFetchResponse response) => string.Join(' ', response.Responses
        .SelectMany(static topicResponse => topicResponse.Partitions)
        .SelectMany(static partition => partition.AcquiredRecords)
        .Select(static records => $"{records.FirstOffset}-{records.LastOffset}x{records.DeliveryCount}"));

    public static ShareFetchResponse.PartitionData PartitionOf(ShareFetchResponse response) =>
        response.Responses.Single().Partitions.Single();

    public ShareFetchRequest Request(int maxWaitMs = 60_000, int maxRecords = 500) => new()
    {
        GroupId = group,
        MemberId = member,
        ShareSessionEpoch = Epoch++,
        MaxWaitMs = maxWaitMs,
        MinBytes = 1,
        MaxRecords = maxRecords,
        BatchSize = maxRecords,
        Topics =
        [
            new()
            {
                TopicId = topic,
                Partitions =
                [
                    .. Enumerable.Range(0, Partitions)
                        .Select(static index => new ShareFetchRequest.FetchPartition { PartitionIndex = index }),
                ],
            },
        ],
    };

    public void Send(ShareFetchRequest request) => Connection.Send(Wire.Frame(request, version));

    public ShareFetchResponse Receive() => Wire.Decode<ShareFetchResponse>(Connection.Receive()!, version);

    public ShareFetchResponse Ask(ShareFetchRequest request) => Connection.Ask<ShareFetchResponse>(request, version);

    public string Fetch(int maxWaitMs = 60_000, int maxRecords = 500) => Describe(Ask(Request(maxWaitMs, maxRecords)));

    public ErrorCode Acknowledge(long first, long last, params ShareAcknowledgeType[] types) =>
        Acknowledge((first, last, types));

    /// <summary>The error of the request, or else that of the partition.</summary>
    public ErrorCode Acknowledge(params (long First, long Last, ShareAcknowledgeType[] Types)[] batches)
    {
        ShareAcknowledgeRequest.AcknowledgePartition partition = new();
        foreach ((long first, long last, ShareAcknowledgeType[] types) in batches)
        {
            partition.AcknowledgementBatches.Add(new()
            {
                FirstOffset = first,
                LastOffset = last,
                AcknowledgeTypes = [.. types.Select(static type => (sbyte)type)],
            });
        }

        ShareAcknowledgeRequest request = new()
        {
            GroupId = group,
            MemberId = member,
            ShareSessionEpoch = Epoch++,
            IsRenewAck = version >= 2 && batches.Any(static batch => batch.Types.Contains(ShareAcknowledgeType.Renew)),
            Topics = [new() { TopicId = topic, Partitions = [partition] }],
        };
        ShareAcknowledgeResponse response = Connection.Ask<ShareAcknowledgeResponse>(request, version);
        return (ErrorCode)(response.Responses is [{ Partitions: [var told] }] ? told.ErrorCode : response.ErrorCode);
    }

    public void Dispose() => Connection.Dispose();
}
