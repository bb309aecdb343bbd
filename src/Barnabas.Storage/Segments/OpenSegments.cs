namespace Barnabas.Storage;

/// <summary>
/// The segments of a node with open files. A process may have fewer file descriptors than partitions, and less memory
/// than the indexes of all segments need. So beyond limits the least recently used files are closed, and the indexes
/// of sealed segments released with them. Those of active segments are thinned: see <see cref="ActiveIndexes"/>. From
/// any thread.
/// </summary>
/// <remarks>
/// Uses the second-chance algorithm, so that using a segment needs no lock and does not change the list. Lock order:
/// the segment, then this object.
/// </remarks>
/// <param name="max">Files that are being read do not count against it once they were closed here.</param>
/// <param name="indexBytesMax">The memory for the indexes of all segments; 1 GiB of log needs about 6 MiB.</param>
public sealed class OpenSegments(int max, long indexBytesMax = 256 * 1024 * 1024)
{
    // If all segments were used recently, one is closed anyway after so many attempts.
    private const int LooksMax = 64;

    private readonly Lock _lock = new();
    private readonly LinkedList<Segment> _segments = [];
    private long _indexBytes;
    private long _activeIndexBytes;

    /// <summary>For metrics.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _segments.Count;
            }
        }
    }

    /// <summary>The memory that the indexes of sealed segments take, in bytes.</summary>
    internal long IndexBytes => Interlocked.Read(ref _indexBytes);

    /// <summary>An estimate of the memory that the indexes of active segments take; rather too high.</summary>
    internal long ActiveIndexBytes => Interlocked.Read(ref _activeIndexBytes);

    /// <summary>Half of all, so that those of sealed segments always have the other half.</summary>
    internal long ActiveIndexBytesMax => indexBytesMax / 2;

    /// <summary>Held while <see cref="ActiveIndexes"/> counts, which never waits for a disk.</summary>
    internal Lock ActiveIndexCounting { get; } = new();

    private long SealedIndexBytesMax => indexBytesMax - Math.Min(ActiveIndexBytes, ActiveIndexBytesMax);

    internal void CountIndexes(int bytes) => Interlocked.Add(ref _indexBytes, bytes);

    internal void CountActiveIndexes(long bytes) => Interlocked.Add(ref _activeIndexBytes, bytes);

    internal void Add(LinkedListNode<Segment> segment)
    {
        lock (_lock)
        {
            _segments.AddLast(segment);
        }
    }

    internal void Remove(LinkedListNode<Segment> segment)
    {
        lock (_lock)
        {
            _segments.Remove(segment);
        }
    }

    /// <summary>Must not be called under the lock of a segment.</summary>
    internal void CloseSurplus()
    {
        while (Oldest(max) is { } segment)
        {
            segment.ReleaseFile();
        }
    }

    /// <summary>
    /// Closes a file because the process has no descriptor left. Returns false if there is none to close.
    /// </summary>
    internal bool TryCloseOne()
    {
        Segment? segment = Oldest(0);
        segment?.ReleaseFile();
        return segment is not null;
    }

    private Segment? Oldest(int beyond)
    {
        lock (_lock)
        {
            if (_segments.Count <= beyond && (IndexBytes <= SealedIndexBytesMax || _segments.Count == 0))
            {
                return null;
            }

            for (int looks = 0; looks < LooksMax && _segments.First!.Value.TakeUse(); looks++)
            {
                LinkedListNode<Segment> used = _segments.First;
                _segments.RemoveFirst();
                _segments.AddLast(used);
            }

            return _segments.First!.Value;
        }
    }
}
