using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// The snapshots of a set of timeline collections. A snapshot is identified by an epoch (in a coordinator, an offset of
/// its log). Reading as of a snapshot returns the state at the time it was taken; reverting to it discards all later
/// changes. Taking one copies nothing: a collection keeps the old version of a value only when it changes after a
/// snapshot. Not thread-safe: a registry and its collections belong to one mailbox.
/// </summary>
/// <remarks>
/// A version carries the epoch of the newest snapshot at the time it was written, its stamp. Snapshot <c>e</c> sees a
/// version if and only if <c>stamp &lt; e</c>, and of those the newest.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SnapshotRegistry
{
    // Ascending by epoch. A coordinator holds as many snapshots as it has uncommitted batches: a handful.
    private readonly List<Snapshot> _snapshots = [];

    // Snapshots for reuse: a coordinator takes one with each batch.
    private readonly Stack<Snapshot> _free = new();

    private readonly Dictionary<Type, object> _pools = [];

    // The highest epoch that was deleted. Versions with stamps up to it may still exist, so no new snapshot may have
    // such an epoch.
    private long _forgotten = NoSnapshot;

    private const int FreeMax = 16;

    // A snapshot with more changes than this, for example of a load, is not kept for reuse.
    private const int FreeTouchedMax = 1024;

    /// <summary>Reads as of this epoch see the latest state.</summary>
    public const long Latest = long.MaxValue;

    /// <summary>The stamp of what is written before the first snapshot. Stamps have 63 bits.</summary>
    internal const long NoSnapshot = long.MinValue / 2;

    public int Count => _snapshots.Count;

    /// <summary>The stamp of what is written now.</summary>
    internal long Stamp => _snapshots.Count == 0 ? NoSnapshot : _snapshots[^1].Epoch;

    public bool Has(long epoch) => Find(epoch) >= 0;

    /// <summary>The newest snapshot not above this epoch. There must be one.</summary>
    public long NewestUpTo(long epoch)
    {
        int i = _snapshots.Count - 1;
        while (i >= 0 && _snapshots[i].Epoch > epoch)
        {
            i--;
        }

        Invariant.That(i >= 0);
        return _snapshots[i].Epoch;
    }

    /// <summary>
    /// Takes a snapshot of the current state. Does nothing if the newest snapshot has the same epoch and nothing was
    /// written since. Epochs must not decrease.
    /// </summary>
    public void Take(long epoch)
    {
        Invariant.That(epoch > _forgotten && epoch < Latest);
        if (_snapshots.Count > 0)
        {
            Snapshot newest = _snapshots[^1];
            Invariant.That(epoch >= newest.Epoch);
            if (epoch == newest.Epoch)
            {
                Invariant.That(newest.Touched.Count == 0);
                return;
            }
        }

        Snapshot taken = _free.TryPop(out Snapshot? free) ? free : new Snapshot();
        taken.Epoch = epoch;
        _snapshots.Add(taken);
    }

    /// <summary>
    /// Restores the state of the snapshot in all collections. Later snapshots are deleted; this one stays.
    /// </summary>
    public void RevertTo(long epoch)
    {
        int index = Find(epoch);
        Invariant.That(index >= 0);
        for (int i = _snapshots.Count - 1; i >= index; i--)
        {
            foreach (TimelineChange change in _snapshots[i].Touched)
            {
                change.Revert(epoch);
            }
        }

        Remove(index + 1, _snapshots.Count - index - 1);
        _snapshots[index].Touched.Clear();
    }

    /// <summary>Deletes the snapshots below this epoch, with the versions that only they refer to.</summary>
    public void ForgetBefore(long epoch)
    {
        int keep = 0;
        while (keep < _snapshots.Count && _snapshots[keep].Epoch < epoch)
        {
            keep++;
        }

        if (keep == 0)
        {
            return;
        }

        long oldest = keep < _snapshots.Count ? _snapshots[keep].Epoch : Latest;
        for (int i = 0; i < keep; i++)
        {
            foreach (TimelineChange change in _snapshots[i].Touched)
            {
                change.Prune(oldest);
            }
        }

        _forgotten = _snapshots[keep - 1].Epoch;
        Remove(0, keep);
    }

    /// <summary>Unused objects of one type, for all collections under this registry.</summary>
    internal TimelinePool<T> Pool<T>()
        where T : class, new()
    {
        if (_pools.TryGetValue(typeof(T), out object? found))
        {
            return (TimelinePool<T>)found;
        }

        TimelinePool<T> made = new();
        _pools.Add(typeof(T), made);
        return made;
    }

    /// <summary>
    /// Records that a value was changed for the first time since the newest snapshot. There must be one.
    /// </summary>
    internal void Touch(TimelineChange change) => _snapshots[^1].Touched.Add(change);

    private int Find(long epoch)
    {
        // Starting at the newest: reads and reverts refer to one of the last snapshots.
        for (int i = _snapshots.Count - 1; i >= 0; i--)
        {
            if (_snapshots[i].Epoch == epoch)
            {
                return i;
            }
        }

        return -1;
    }

    private void Remove(int first, int count)
    {
        for (int i = first; i < first + count && _free.Count < FreeMax; i++)
        {
            Snapshot removed = _snapshots[i];
            if (removed.Touched.Capacity <= FreeTouchedMax)
            {
                removed.Touched.Clear();
                _free.Push(removed);
            }
        }

        _snapshots.RemoveRange(first, count);
    }

    private sealed class Snapshot
    {
        public long Epoch { get; set; }

        public List<TimelineChange> Touched { get; } = [];
    }
}
