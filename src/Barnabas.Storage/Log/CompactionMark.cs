using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Stores <see cref="LogHealth.CompactedTo"/> as a <see cref="SegmentFileNames.Compacted"/> file in the folder of a log
/// that is no longer compacted. The cleaner's checkpoint is not enough: it can be lost, it does not follow a log to
/// another directory, and it does not cover what other replicas have compacted. All methods block.
/// </summary>
internal static class CompactionMark
{
    /// <summary>Loads the compacted offset into a newly opened log, and updates its files.</summary>
    /// <param name="names">The files in its folder.</param>
    /// <param name="cleanedTo">Its entry in the cleaner's checkpoint.</param>
    public static void Load(IDisk disk, PartitionLog log, IEnumerable<string> names, Offset? cleanedTo)
    {
        List<Offset> marks = [];
        foreach (string name in names)
        {
            if (SegmentFileNames.TryParse(name, SegmentFileNames.Compacted, out Offset end))
            {
                marks.Add(end);
            }
        }

        Offset highest = marks.DefaultIfEmpty(Offset.Zero).Max();
        log.Health.MarkedCompactedTo = highest;
        log.Health.OnCompacted(highest);
        foreach (Offset end in marks.Where(end => end < highest || end <= log.LogStartOffset))
        {
            Try(() => disk.DeleteFile(PathOf(log, end)));
        }

        if (!log.Config.Append.IsCompacted && cleanedTo is { } cleaned)
        {
            log.Health.OnCompacted(cleaned);
            Store(disk, log);
        }
    }

    /// <summary>Does nothing if the file is up to date. After a failure, the next call tries again.</summary>
    public static void Store(IDisk disk, PartitionLog log)
    {
        Offset end = log.Health.CompactedTo;
        if (end > log.Health.MarkedCompactedTo && end > log.LogStartOffset && log.OfflineReason is null)
        {
            Try(() =>
            {
                disk.Open(PathOf(log, end), FileOpening.CreateOrKeep).Dispose();
                disk.SyncDirectory(log.Identity.Directory);
                log.Health.MarkedCompactedTo = end;
            });
        }
    }

    private static string PathOf(PartitionLog log, Offset end) =>
        SegmentFileNames.PathOf(log.Identity.Directory, end, SegmentFileNames.Compacted);

    private static void Try(Action change)
    {
        try
        {
            change();
        }
        catch (DiskException)
        {
            // The disk is full, or the log was just deleted. If the disk is failing, readers and writers will notice.
        }
    }
}
