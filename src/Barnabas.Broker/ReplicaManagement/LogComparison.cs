using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Compares an offline log with that of one other replica, which may run Apache Kafka. A fetch beyond the end of a log
/// is answered with the end of the requested leader epoch (KIP-595), also by a follower and above its high watermark.
/// </summary>
internal sealed class LogComparison(UnopenedLog own)
{
    /// <summary>Set if the other log has less of the last epoch: it is behind, unless it has a later one.</summary>
    private Offset? _commonEnd;

    public PeerLog Result { get; private set; }

    /// <summary>An offline replica may open later, and a permission may be granted.</summary>
    public bool NeedsRequest => Result is PeerLog.Unknown or PeerLog.Offline or PeerLog.Refused;

    private LeaderEpoch LastEpoch => own.Epochs[^1].Epoch;

    public FetchRequest.FetchPartition NextRequest(int partition) => new()
    {
        Partition = partition,
        FetchOffset = long.MaxValue,
        LastFetchedEpoch = LastEpoch.Value + (_commonEnd is null ? 0 : 1),
    };

    public void OnResponse(FetchResponse.PartitionData response) => Result = (ErrorCode)response.ErrorCode switch
    {
        // It has neither the requested epoch nor a later one.
        ErrorCode.OffsetOutOfRange => PeerLog.Behind,
        ErrorCode.KafkaStorageError => PeerLog.Offline,
        ErrorCode.TopicAuthorizationFailed => PeerLog.Refused,
        ErrorCode.None when response.DivergingEpoch is { Epoch: >= 0 } end =>
            OnEpochEnd(new LeaderEpoch(end.Epoch), new Offset(end.EndOffset)),
        _ => PeerLog.Unknown,
    };

    private PeerLog OnEpochEnd(LeaderEpoch epoch, Offset end)
    {
        if (_commonEnd is { } common)
        {
            return DivergesAt(common);
        }

        if (epoch < LastEpoch)
        {
            return DivergesAt(Offset.Min(end, own.Epochs.First(entry => entry.Epoch > epoch).StartOffset));
        }

        _commonEnd = end < own.LogEnd ? end : null;
        return _commonEnd is null ? PeerLog.Sufficient : PeerLog.Unknown;
    }

    private PeerLog DivergesAt(Offset offset) => offset < own.HighWatermark ? PeerLog.Conflicting : PeerLog.Sufficient;
}
