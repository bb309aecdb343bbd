using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Decides which segments are deleted.</summary>
/// <remarks>
/// Only the oldest segments can be deleted, and only below the high watermark, because the log start offset must not
/// exceed it. An empty active segment is kept.
/// </remarks>
internal static class Retention
{
    /// <summary>
    /// The default of <c>message.timestamp.after.max.ms</c>. A timestamp that is less ahead is reported only if it
    /// more than doubles the retention.
    /// </summary>
    private const long ClockSkewMaxMs = 3_600_000;

    /// <summary>How many of the oldest segments are to be deleted, and why.</summary>
    /// <param name="segments">All segments, the oldest first.</param>
    /// <param name="largestTimestamp">
    /// The largest timestamp of the records in a segment; if they have none, the modification time of its file. Must be
    /// looked up on the disk after a restart, so it is called only where it affects the result.
    /// </param>
    public static RetentionResult Decide(
        ReadOnlySpan<SegmentSummary> segments,
        Func<int, long> largestTimestamp,
        LogConfig config,
        Offset logStartOffset,
        Offset highWatermark,
        long nowMs)
    {
        long excess = -1;
        if (config.CleanupDelete && config.RetentionBytes >= 0)
        {
            excess = -config.RetentionBytes;
            foreach (SegmentSummary segment in segments)
            {
                excess += segment.Size;
            }
        }

        int count = 0;
        RetentionReason reason = RetentionReason.None;
        foreach (SegmentSummary segment in segments)
        {
            bool isLast = count == segments.Length - 1;
            if (segment.EndOffset > highWatermark || (isLast && segment.Size == 0))
            {
                break;
            }

            RetentionReason due = ReasonFor(segment, isLast, config, logStartOffset, excess);
            if (due == RetentionReason.None && config is { CleanupDelete: true, RetentionMs: >= 0 })
            {
                long timestamp = largestTimestamp(count);
                if (timestamp - nowMs > Math.Min(config.RetentionMs, ClockSkewMaxMs))
                {
                    return new RetentionResult(count, reason) { FutureTimestamp = timestamp };
                }

                due = nowMs - timestamp > config.RetentionMs ? RetentionReason.Time : due;
            }

            if (due == RetentionReason.None)
            {
                break;
            }

            reason = due;
            excess -= segment.Size;
            count++;
        }

        return new RetentionResult(count, reason);
    }

    private static RetentionReason ReasonFor(
        SegmentSummary segment, bool isLast, LogConfig config, Offset logStartOffset, long excess)
    {
        if (!isLast && segment.EndOffset <= logStartOffset)
        {
            return RetentionReason.LogStartOffset;
        }

        return config.CleanupDelete && excess - segment.Size >= 0 ? RetentionReason.Size : RetentionReason.None;
    }
}
