namespace Barnabas.WebConsole;

/// <summary>
/// The times by which partitions are merged, newest first. A record counts as at least as new as those before it in
/// its partition. Otherwise one record with an old timestamp would hold all of them back.
/// </summary>
internal static class MergeOrder
{
    /// <summary>Appends older records to a queue that has the highest offset first, and updates all times.</summary>
    /// <param name="older">With the lowest offset first.</param>
    public static void Append(Queue<(long Offset, long Time)> queue, IEnumerable<(long Offset, long Time)> older)
    {
        Stack<(long, long)> all = new();
        long latest = long.MinValue;
        foreach ((long offset, long time) in older.Concat(queue.Reverse()))
        {
            latest = Math.Max(latest, time);
            all.Push((offset, latest));
        }

        queue.Clear();
        while (all.TryPop(out (long, long) record))
        {
            queue.Enqueue(record);
        }
    }
}
