using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>The committed offset of a partition.</summary>
/// <param name="RecordOffset">
/// The offset of the record in the coordinator's log: the later of two commits counts.
/// </param>
/// <param name="LeaderEpoch">The epoch of the last record consumed, or -1.</param>
internal readonly record struct CommittedOffset(
    long RecordOffset,
    long Offset,
    int LeaderEpoch,
    string Metadata,
    long CommitTimestampMs,
    OffsetTerms Terms)
{
    /// <inheritdoc cref="OffsetTerms.TopicId"/>
    public Uuid TopicId => Terms.TopicId;

    /// <inheritdoc cref="OffsetTerms.ExpireTimestampMs"/>
    public long? ExpireTimestampMs => Terms.ExpireTimestampMs;

    /// <param name="before">The offset that this one replaces.</param>
    public static CommittedOffset From(
        Offset recordOffset, OffsetCommitValue value, Uuid hint, CommittedOffset? before) => new(
        recordOffset.Value,
        value.Offset,
        value.LeaderEpoch,
        value.Metadata,
        value.CommitTimestamp,
        OffsetTerms.Of(
            value.TopicId, value.ExpireTimestamp == -1 ? null : value.ExpireTimestamp, before?.Terms, hint));

    /// <summary>Version 0 of the key was written by brokers before 0.9.</summary>
    public static CommittedOffset From(Offset recordOffset, LegacyOffsetCommitValue value) => new(
        recordOffset.Value, value.Offset, -1, value.Metadata, value.CommitTimestamp, new OffsetTerms(Uuid.Zero, null));
}
