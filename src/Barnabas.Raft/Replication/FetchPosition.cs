namespace Barnabas.Raft;

/// <summary>
/// Whether the log of a fetching replica is a prefix of the leader's log. If not, at most one of the two parameters is
/// set.
/// </summary>
/// <param name="Diverging">The replica must truncate its log to this position or further, and fetch again.</param>
/// <param name="Snapshot">The replica must fetch this snapshot, because the log does not go back far enough.</param>
internal readonly record struct FetchPosition(LogPosition? Diverging, SnapshotId? Snapshot)
{
    public bool IsValid => Diverging is null && Snapshot is null;

    /// <param name="end">The end of the replica's log.</param>
    /// <param name="log">The leader's log.</param>
    /// <param name="isCheck">True for a fetch without a replica id, which compares a snapshot's id only.</param>
    public static FetchPosition Of(LogPosition end, IQuorumLog log, bool isCheck)
    {
        SnapshotId? latest = log.LatestSnapshot;
        if (end.EndOffset == 0)
        {
            // A snapshot is smaller than the records that it replaces. The one written by formatting contains none.
            return latest is { EndOffset: > 0 } ? new FetchPosition(null, latest) : default;
        }

        // A log that was never trimmed has all epochs, and a replica that checks it (I-61) needs the record.
        if (log is { StartOffset: > 0, EarliestSnapshot: { } earliest }
            && (end.EndOffset < log.StartOffset
                || (end.EndOffset == log.StartOffset && end.Epoch != earliest.Epoch)
                || end.Epoch < earliest.Epoch))
        {
            // An older epoch within this log has diverged, which only the earliest snapshot shows (I-61).
            bool hasDiverged = isCheck && end.Epoch < earliest.Epoch && end.EndOffset >= earliest.EndOffset - 1;
            return new FetchPosition(null, hasDiverged ? earliest : latest);
        }

        LogPosition known = log.EndOfEpoch(end.Epoch);
        return known.Epoch != end.Epoch || known.EndOffset < end.EndOffset
            ? new FetchPosition(known, null)
            : default;
    }
}
