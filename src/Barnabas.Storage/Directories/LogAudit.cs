using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Examines a log that is in use, for tools that compare replicas. All methods block on the disk.</summary>
public static class LogAudit
{
    /// <summary>True if the file of a segment with records is missing or too short.</summary>
    public static bool LacksFiles(PartitionLog log)
    {
        Segment[] segments = log.Contents.Segments.All;
        // A log that is moved or deleted goes offline, and its folder is renamed.
        return segments.Skip(Math.Max(0, SegmentStore.Floor(segments, log.LogStartOffset)))
            .Any(segment => IsShort(segment) && log.Contents.Segments.All.Contains(segment))
            && log.OfflineReason is null;
    }

    /// <summary>Compaction may have removed offsets below this one, also if the topic is no longer compacted.</summary>
    public static Offset CompactedTo(LogDirectory directory, PartitionLog log) =>
        log.Config.Append.IsCompacted
            ? new(long.MaxValue)
            : Offset.Max(log.Health.CompactedTo, directory.CleanedTo(log.Partition) ?? Offset.Zero);

    /// <summary>
    /// The size of the batches between two offsets, which is equal on all complete replicas, however their segments
    /// are divided. Null if the log cannot be read there.
    /// </summary>
    /// <param name="to">At most the high watermark.</param>
    public static long? BytesBetween(PartitionLog log, Offset from, Offset to)
    {
        for (int attempt = 0; attempt < 3; attempt++)
        {
            Segment[] segments = log.Contents.Segments.All;
            long? bytes = BytesBefore(log, segments, to) - BytesBefore(log, segments, from);
            if (ReferenceEquals(segments, log.Contents.Segments.All))
            {
                return bytes;
            }
        }

        return null;
    }

    /// <summary>
    /// Retention keeps the records from this offset on, on every replica, however its segments are divided.
    /// </summary>
    public static Offset UnexpiredFrom(PartitionLog log, long nowMs)
    {
        (LogConfig config, Offset from, Offset end) = (log.Config, log.LogStartOffset, log.LogEndOffset);
        if (log.Local.HasRemotePrefix)
        {
            // Only the leader expires remote records, and it has not.
            return from;
        }

        if (config is { CleanupDelete: true, RetentionMs: >= 0 }
            && log.FindOffsetByTimestamp(Math.Max(0, nowMs - config.RetentionMs)) is { Error: ErrorCode.None } first)
        {
            from = first.Offset == Offset.None ? end : Offset.Max(from, first.Offset);
        }

        if (config is { CleanupDelete: true, RetentionBytes: >= 0 })
        {
            Segment[] segments = log.Contents.Segments.All;
            long excess = segments.Sum(static segment => (long)segment.Size) - config.RetentionBytes;
            for (int next = 1; excess > 0 && next <= segments.Length; next++)
            {
                excess -= segments[next - 1].Size;
                from = Offset.Max(from, next < segments.Length ? segments[next].BaseOffset : end);
            }
        }

        return from;
    }

    private static long? BytesBefore(PartitionLog log, Segment[] segments, Offset offset)
    {
        if (offset <= segments[0].BaseOffset)
        {
            return 0;
        }

        // Taken first: if the read finds no batch, nothing was appended in between.
        long all = segments.Sum(static segment => (long)segment.Size);
        LogRead read = log.Read(offset, maxBytes: 1, new(long.MaxValue), atLeastOneBatch: true);
        if (!read.HasRegion)
        {
            return read.Error == ErrorCode.None ? all : null;
        }

        read.Region.File.Release();
        return segments.Take(SegmentStore.Floor(segments, read.BaseOffset)).Sum(static segment => (long)segment.Size)
            + read.Region.Position;
    }

    private static bool IsShort(Segment segment)
    {
        int size = segment.Size;
        try
        {
            // Does not use the segment's own file, which may be open although it was deleted.
            using IDiskFile? file = size == 0 ? null : segment.Files.Open(SegmentFileNames.Log, FileOpening.Read);
            return file?.Length < Math.Min(size, segment.Size);
        }
        catch (DiskException failure) when (failure.Error == DiskError.NotFound)
        {
            return true;
        }
    }
}
