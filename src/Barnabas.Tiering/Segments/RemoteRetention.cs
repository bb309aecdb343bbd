using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>Decides which remote records expire, and which segments are no longer needed. Pure.</summary>
/// <param name="LocalStart">The base offset of the first local segment.</param>
public readonly record struct RemoteRetention(
    RemoteLineage Lineage, Offset LogStart, Offset LocalStart, long LocalBytes)
{
    /// <summary>True if uploads have stopped at a gap, so that the first local segment may never be replaced.</summary>
    public bool HasGap { get; init; }

    /// <summary>With a gap, the part of <see cref="LocalBytes"/> in segments that begin before the log start.</summary>
    public long PassedBytes { get; init; }

    /// <summary>The log start offset that <c>retention.ms</c> and <c>retention.bytes</c> allow.</summary>
    public Offset Expire(LogConfig config, long nowMs)
    {
        Offset start = LogStart;
        if (config is { CleanupDelete: true, RetentionBytes: >= 0 }
            && Lineage.Segments.Bytes + LocalBytes > config.RetentionBytes)
        {
            start = ExpireBySize(config.RetentionBytes);
        }

        return config is { CleanupDelete: true, RetentionMs: >= 0 }
            ? Lineage.From(start).TakeWhile(piece => piece.Segment.MaxTimestamp < nowMs - config.RetentionMs)
                .LastOrDefault()?.End ?? start
            : start;
    }

    /// <summary>
    /// Where the records really begin. The log start offset is lower if its last increase was lost in a crash. Needs
    /// current metadata.
    /// </summary>
    public Offset FindFirstStored()
    {
        // Without the epochs it is unknown which segments belong to the log, so all count.
        Offset? remote = Lineage.Epochs is [var first, ..] && first.StartOffset <= LogStart
            ? Lineage.Find(LogStart)?.From
            : Lineage.Segments.After(LogStart).Min(static segment => (Offset?)segment.Start);
        return Offset.Max(LogStart, Offset.Min(remote ?? LocalStart, LocalStart));
    }

    /// <summary>
    /// Unfinished deletions, and all below the log start offset. An orphaned upload stays until then: its writer
    /// may finish it just before the deletion, and Apache Kafka would then find no other segment with its records.
    /// </summary>
    /// <param name="epoch">That of this leader. What a later one has written is not touched.</param>
    /// <param name="orphanedBeforeMs">Later uploads may still be running.</param>
    public IEnumerable<RemoteSegment> FindUnneeded(LeaderEpoch epoch, long orphanedBeforeMs)
    {
        (RemoteLineage lineage, Offset start) = (Lineage, LogStart);
        return lineage.Segments.Finished.TakeWhile(segment => segment.End <= start)
            .Concat(lineage.Segments.Unfinished.Where(segment => segment.State == RemoteSegmentState.DeleteStarted
                || (segment.EventTimestamp < orphanedBeforeMs && segment.End <= start)))
            .Where(segment => segment.LastEpoch <= epoch);
    }

    /// <summary>The size that <c>retention.bytes</c> limits.</summary>
    public long CountBytes() => LocalBytes + ListCounted().Sum(static segment => (long)segment.Size);

    private Offset ExpireBySize(long retentionBytes)
    {
        long left = CountBytes();
        Offset start = ListCounted().TakeWhile(segment => (left -= segment.Size) >= retentionBytes).LastOrDefault()?.End
            ?? LogStart;
        if (!HasGap)
        {
            return start;
        }

        // Segments that overlap the local log expire too, if that keeps enough without their records.
        long local = LocalBytes - PassedBytes;
        return Lineage.From(start).TakeWhile(piece => (local -= piece.Segment.Size) >= retentionBytes)
            .LastOrDefault()?.End ?? start;
    }

    /// <summary>No record is counted twice: what overlaps a counted segment or the local log is left out.</summary>
    private IEnumerable<RemoteSegment> ListCounted()
    {
        Offset counted = Offset.Zero;
        foreach ((RemoteSegment segment, _, Offset end) in Lineage.From(LogStart))
        {
            if (end == segment.End && end <= LocalStart && counted <= segment.Start)
            {
                counted = end;
                yield return segment;
            }
        }
    }
}
