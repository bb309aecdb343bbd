using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Remembers a gap that a start has found in a <see cref="SegmentFileNames.Gap"/> file, because the other evidence is
/// overwritten, and later starts would take it for the work of compaction (I-56).
/// </summary>
internal sealed class GapMarks(IDisk disk, SegmentGaps gaps)
{
    /// <summary>Sets the gaps of a newly opened log, and updates its files. Blocks.</summary>
    public void Update(PartitionLog log, LogOpening opening)
    {
        foreach (string name in opening.Names)
        {
            if (SegmentFileNames.TryParse(name, SegmentFileNames.Gap, out Offset end))
            {
                if (Remains(log, end))
                {
                    log.Health.OnGap(end);
                }
                else
                {
                    Try(() => disk.DeleteFile($"{opening.Directory}/{name}"));
                }
            }
        }

        if (log.Recovery.MissingSegments is not null)
        {
            Mark(log, opening, FindEnd(log, opening));
            if (FindBlockingEnd(log) is { } blocking && blocking > log.GapEnd)
            {
                Mark(log, opening, blocking);
            }
        }
    }

    /// <summary>Records the end of a gap in the folder of a log, unless the disk is full. Blocks.</summary>
    public static void Write(IDisk disk, string directory, Offset end) => Try(() =>
    {
        disk.Open(SegmentFileNames.PathOf(directory, end, SegmentFileNames.Gap), FileOpening.CreateOrKeep).Dispose();
        disk.SyncDirectory(directory);
    });

    /// <summary>The log must open on a full disk, too.</summary>
    private static void Try(Action change)
    {
        try
        {
            change();
        }
        catch (DiskException failure) when (failure.IsTransient)
        {
        }
    }

    private void Mark(PartitionLog log, LogOpening opening, Offset end)
    {
        if (Remains(log, end))
        {
            log.Health.OnGap(end);
            Write(disk, opening.Directory, end);
        }
    }

    /// <summary>
    /// The end of the last gap that readers pass only if it is known: one at the end of the log, or after a partial
    /// batch. Compaction leaves neither.
    /// </summary>
    private Offset? FindBlockingEnd(PartitionLog log)
    {
        Segment[] segments = log.Contents.Segments.All;
        for (int next = segments.Length - 1; next > 0; next--)
        {
            Offset end = segments[next].BaseOffset;
            if ((end == log.LogEndOffset && gaps.EndOf(log, segments[next - 1]) < end)
                || gaps.EndsWithinBatch(log, segments[next - 1]))
            {
                return end;
            }
        }

        return null;
    }

    /// <summary>False if the log no longer covers the gap, or if the files were brought back.</summary>
    private bool Remains(PartitionLog log, Offset end)
    {
        Segment[] segments = log.Contents.Segments.All;
        int next = SegmentStore.Floor(segments, end);
        return end > log.Local.Start
            && end <= log.LogEndOffset
            && !(next > 0 && segments[next].BaseOffset == end && gaps.EndOf(log, segments[next - 1]) == end);
    }

    /// <summary>In a compacted log this may be the end of a later gap that compaction has left.</summary>
    private Offset FindEnd(PartitionLog log, LogOpening opening)
    {
        Offset firstFound = PartitionFiles.From(opening.Names).Segments.FirstOrDefault();
        if (firstFound > opening.LastPosition?.Sealed?.FirstBase)
        {
            return firstFound;
        }

        Segment[] segments = log.Contents.Segments.All;
        int next = segments.Length - 1;
        while (next > 0 && gaps.EndOf(log, segments[next - 1]) >= segments[next].BaseOffset)
        {
            next--;
        }

        return segments[next].BaseOffset;
    }
}
