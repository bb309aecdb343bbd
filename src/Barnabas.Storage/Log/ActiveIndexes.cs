namespace Barnabas.Storage;

/// <summary>
/// Limits the memory for the indexes of active segments. Their writers need the last entries at any time, so they are
/// not released, but thinned where the files have the others: evenly in all logs, and no more than necessary.
/// </summary>
internal static class ActiveIndexes
{
    private const int SpacingMin = 16 * 1024;

    // The next entry takes as much again, so there is nothing to gain from smaller ones.
    private const int BytesMin = 2048;

    // A search reads the headers of the batches between two entries, so this limits how long it takes. 1 TiB of active
    // segments needs about 24 MiB then.
    private const int SpacingMax = 1024 * 1024;

    /// <summary>Updates the estimate of the memory. False if it is above the limit. From any thread.</summary>
    public static bool FitAfterChanges(List<PartitionLog> changed, OpenSegments open)
    {
        lock (open.ActiveIndexCounting)
        {
            long before = changed.Sum(static log => (long)log.CountedIndexBytes);
            open.CountActiveIndexes(changed.Sum(Count) - before);
            return open.ActiveIndexBytes <= open.ActiveIndexBytesMax;
        }
    }

    /// <summary>
    /// Thins the logs of one directory to their share of the limit. To be called by its housekeeping after the indexes
    /// were written; takes only their gates.
    /// </summary>
    public static void Limit(IReadOnlyList<PartitionLog> own, IReadOnlyList<PartitionLog> all, OpenSegments open)
    {
        long total = Recount(all, open);
        if (total <= open.ActiveIndexBytesMax)
        {
            return;
        }

        long OwnBytes() => own.Sum(static log => (long)IndexBytesOf(log));
        double share = (double)OwnBytes() / total * open.ActiveIndexBytesMax;
        for (int spacing = SpacingMin; OwnBytes() > share && spacing <= SpacingMax; spacing *= 2)
        {
            foreach (PartitionLog log in own.Where(static log => IndexBytesOf(log) > BytesMin))
            {
                lock (log.Gate)
                {
                    log.Contents.Segments.Active.ThinIndexes(spacing);
                }
            }
        }

        Recount(all, open);
    }

    private static long Recount(IReadOnlyList<PartitionLog> all, OpenSegments open)
    {
        lock (open.ActiveIndexCounting)
        {
            long estimate = open.ActiveIndexBytes;
            long bytes = all.Sum(Count);
            open.CountActiveIndexes(bytes - estimate);
            return bytes;
        }
    }

    private static long Count(PartitionLog log) => log.CountedIndexBytes = IndexBytesOf(log);

    private static int IndexBytesOf(PartitionLog log) => log.Contents.Segments.Active.IndexBytes;
}
