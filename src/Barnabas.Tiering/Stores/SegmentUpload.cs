namespace Barnabas.Tiering;

/// <summary>A segment to copy. The indexes are in the formats of Apache Kafka's files.</summary>
public sealed record SegmentUpload(StoredSegment Segment, ObjectContent Log)
{
    public required ReadOnlyMemory<byte> OffsetIndex { get; init; }

    public required ReadOnlyMemory<byte> TimeIndex { get; init; }

    public required ReadOnlyMemory<byte> ProducerSnapshot { get; init; }

    public required ReadOnlyMemory<byte> LeaderEpochCheckpoint { get; init; }

    /// <summary>Empty if the segment has no aborted transactions.</summary>
    public ReadOnlyMemory<byte> TransactionIndex { get; init; }

    /// <summary>The last offset. It and the following properties repeat the metadata record, for manifests.</summary>
    public long EndOffset { get; init; }

    public long MaxTimestampMs { get; init; }

    public int BrokerId { get; init; }

    public long EventTimestampMs { get; init; }

    public IReadOnlyList<(int Epoch, long StartOffset)> LeaderEpochs { get; init; } = [];

    public ReadOnlyMemory<byte> Index(SegmentIndexKind kind) => kind switch
    {
        SegmentIndexKind.Offset => OffsetIndex,
        SegmentIndexKind.Timestamp => TimeIndex,
        SegmentIndexKind.ProducerSnapshot => ProducerSnapshot,
        SegmentIndexKind.LeaderEpoch => LeaderEpochCheckpoint,
        _ => TransactionIndex,
    };
}
