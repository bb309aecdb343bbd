namespace Barnabas.Client;

/// <summary>
/// Tracks the unprocessed records of a partition, which can complete in any order. Each assignment of the partition has
/// its own object, and each seek begins another. A pure core, guarded by its <see cref="ParallelHandling{TRecord}"/>.
/// </summary>
/// <param name="finished">What was handled before an earlier record failed; continued here.</param>
internal sealed class PartitionProgress(FinishedAhead finished)
{
    private readonly SortedSet<long> _open = [];
    // Those that the application has committed. Until their handlers end, these may still fail.
    private readonly HashSet<long> _claimed = [];
    // The offset after the last record that was polled.
    private long _next;
    // The offset after the last record that the application has committed.
    private long _committed;

    /// <summary>True after a revocation or a seek; no further records are started.</summary>
    public bool IsEnded { get; set; }

    /// <summary>The number of records that are being handled.</summary>
    public int Running { get; private set; }

    public long? FirstUnfinished => _open.Count > 0 ? _open.Min : null;

    /// <summary>All polled records before this offset are processed.</summary>
    public long Processed => FirstUnfinished ?? _next;

    /// <summary>Call for each polled record in order. Returns false if it was handled already.</summary>
    public bool TryAdd(long offset)
    {
        _next = offset + 1;
        if (finished.Contains(offset))
        {
            ForgetPassed();
            return false;
        }

        _open.Add(offset);
        return true;
    }

    public void Begin() => Running++;

    /// <summary>
    /// Call when the application commits a record. Returns the offset to commit: that of an earlier record as long as
    /// one is neither processed nor committed.
    /// </summary>
    public long Commit(long offset)
    {
        if (_open.Contains(offset))
        {
            _claimed.Add(offset);
        }

        _committed = Math.Max(_committed, offset + 1);
        foreach (long open in _open)
        {
            if (!_claimed.Contains(open))
            {
                return Math.Min(_committed, open);
            }
        }

        // Not beyond what was polled, either: after a seek, handlers of later records may still run.
        return Math.Min(_committed, _next);
    }

    /// <summary>Call when a handler has ended; a record whose handler failed stays unprocessed.</summary>
    public void End(long offset, bool isFinished)
    {
        Running--;
        _claimed.Remove(offset);
        if (!isFinished)
        {
            return;
        }

        _open.Remove(offset);
        if (offset > FirstUnfinished)
        {
            finished.Add(offset);
        }

        ForgetPassed();
    }

    private void ForgetPassed() => finished.RemoveBefore(Processed);
}
