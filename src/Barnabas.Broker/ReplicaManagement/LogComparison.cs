using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Compares an offline log with that of one other replica, which may run Apache Kafka. A fetch beyond the end of a log
/// is answered with the end of the requested leader epoch (KIP-595), also by a follower and above its high watermark.
/// The comparison is repeated without end, because the metadata do not always show that a broker has stopped.
/// </summary>
internal sealed class LogComparison(UnopenedLog own)
{
    /// <summary>Set if the other log has less of the last epoch. The next request asks if it has a later one.</summary>
    private Offset? _commonEnd;

    public PeerLog Result { get; private set; }

    private EpochEntry Last => own.Epochs[^1];

    public FetchRequest.FetchPartition NextRequest(int partition) => new()
    {
        Partition = partition,
        FetchOffset = long.MaxValue,
        LastFetchedEpoch = Math.Max(0, Last.Epoch.Value) + (_commonEnd is null ? 0 : 1),
    };

    /// <param name="response">Null if there was none.</param>
    public void OnResponse(FetchResponse.PartitionData? response)
    {
        (Offset? common, _commonEnd) = (_commonEnd, null);
        Result = (ErrorCode?)response?.ErrorCode switch
        {
            null => PeerLog.Unreachable,
            ErrorCode.KafkaStorageError => PeerLog.Offline,
            ErrorCode.TopicAuthorizationFailed => PeerLog.Refused,
            ErrorCode.None or ErrorCode.OffsetOutOfRange when Last.Epoch.Value < 0 => PeerLog.Conflicting,
            // It has neither the requested epoch nor a later one. Apache Kafka sends no offsets with that.
            ErrorCode.OffsetOutOfRange when response.LogStartOffset >= own.LogEnd.Value => PeerLog.Sufficient,
            ErrorCode.OffsetOutOfRange when common is null && response.HighWatermark > Last.StartOffset.Value =>
                PeerLog.Conflicting,
            ErrorCode.OffsetOutOfRange => LacksCommitted(common ?? Last.StartOffset) ? PeerLog.Behind : PeerLog.Shorter,
            ErrorCode.None when response.DivergingEpoch is { Epoch: >= 0 } end => common is { } offset
                ? DivergesAt(offset)
                : OnEpochEnd(new LeaderEpoch(end.Epoch), new Offset(end.EndOffset)),
            _ => PeerLog.Unknown,
        };
    }

    private PeerLog OnEpochEnd(LeaderEpoch epoch, Offset end)
    {
        if (epoch < Last.Epoch)
        {
            return DivergesAt(Offset.Min(end, own.Epochs.First(entry => entry.Epoch > epoch).StartOffset));
        }

        if (end >= own.LogEnd)
        {
            return PeerLog.Sufficient;
        }

        _commonEnd = end;
        return Result is PeerLog.Unreachable or PeerLog.Offline or PeerLog.Refused ? PeerLog.Unknown : Result;
    }

    private PeerLog DivergesAt(Offset offset) => LacksCommitted(offset) ? PeerLog.Conflicting : PeerLog.Sufficient;

    private bool LacksCommitted(Offset commonEnd) => commonEnd < own.HighWatermark;
}
