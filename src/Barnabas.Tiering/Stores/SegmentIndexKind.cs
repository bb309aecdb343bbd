namespace Barnabas.Tiering;

/// <summary>The files that accompany a remote segment.</summary>
public enum SegmentIndexKind
{
    Offset,
    Timestamp,
    ProducerSnapshot,
    LeaderEpoch,
    Transaction,
}
