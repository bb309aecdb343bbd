using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Identifies a committed record of the metadata log. Epoch and offset alone do not, because controllers that were
/// formatted again count from the start. The default value stands for none.
/// </summary>
/// <param name="End">The epoch of the record, and the offset after it.</param>
/// <param name="TimestampMs">The timestamp of its batch.</param>
internal readonly record struct AppliedRecord(LogPosition End, long TimestampMs)
{
    public long Offset => End.EndOffset - 1;

    public static AppliedRecord Later(AppliedRecord one, AppliedRecord other) =>
        one.End.CompareTo(other.End) >= 0 ? one : other;

    public override string ToString() => $"offset {Offset} of epoch {End.Epoch}";
}
