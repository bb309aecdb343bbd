using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The segments of one log, as an immutable array that is replaced as a whole. There is always at least one; the last
/// one is active. One writer, any number of readers.
/// </summary>
internal sealed class SegmentStore
{
    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly LogHost _host;
    private Segment[] _segments;
    private SpareSegment? _spare;

    // Removed from the list, but their files may not be renamed yet.
    private Segment[] _taken = [];

    public SegmentStore(IDisk disk, string directory, LogHost host, Segment[] segments)
    {
        Invariant.That(segments.Length > 0);
        _disk = disk;
        _directory = directory;
        _host = host;
        _segments = segments;
        Array.ForEach(segments[..^1], static segment => segment.MarkSealed());
    }

    /// <summary>Ordered by base offset.</summary>
    public Segment[] All => Volatile.Read(ref _segments);

    public Segment Active => All[^1];

    /// <summary>The base offset of the first segment whose files have not been renamed.</summary>
    public Offset FirstNamed
    {
        get
        {
            // The list first: a segment is added to the taken ones before it leaves the list.
            Segment first = All[0];
            return Volatile.Read(ref _taken) is [Segment oldest, ..] ? oldest.BaseOffset : first.BaseOffset;
        }
    }

    /// <summary>True if <see cref="RemoveTaken"/> has something to do.</summary>
    public bool HasTaken => Volatile.Read(ref _taken).Length > 0;

    /// <summary>Created at its first use, so that idle logs have none.</summary>
    public SpareSegment Spare => Volatile.Read(ref _spare)
        ?? Interlocked.CompareExchange(ref _spare, new SpareSegment(_disk, _directory), null)
        ?? _spare!;

    public long SizeInBytes
    {
        get
        {
            long size = 0;
            foreach (Segment segment in All)
            {
                size += segment.Size;
            }

            return size;
        }
    }

    /// <summary>
    /// The index of the last segment whose base offset is not above this offset; -1 if there is none.
    /// </summary>
    public static int Floor(Segment[] segments, Offset offset)
    {
        int low = 0;
        int high = segments.Length;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (segments[middle].BaseOffset <= offset)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low - 1;
    }

    /// <summary>Seals the active segment and creates a new one. If sealing fails, nothing has changed.</summary>
    public Segment Roll(Offset baseOffset, LogConfig config, long nowMs, long jitterMs)
    {
        Segment[] segments = _segments;
        // Segments must not share files, because a flush in progress may use the previous one.
        Invariant.That(segments[^1].BaseOffset < baseOffset);
        segments[^1].Seal();
        long lifeMs = nowMs - segments[^1].CreatedMs;
        Segment active = Segment.Create(
            _disk, _directory, _host.OpenSegments, baseOffset, config, nowMs, jitterMs, TryMoveSpare);
        Volatile.Write(ref _segments, [.. segments, active]);
        return active;

        bool TryMoveSpare(string path) => Spare.TryMoveTo(path, lifeMs);
    }

    /// <summary>
    /// Removes the oldest segments from the list. Their files are renamed by <see cref="RemoveTaken"/>.
    /// </summary>
    public void TakeOldest(int count)
    {
        Segment[] segments = _segments;
        Invariant.That(count < segments.Length);
        lock (this)
        {
            _taken = [.. _taken, .. segments.AsSpan(0, count)];
        }

        Volatile.Write(ref _segments, segments[count..]);
    }

    /// <summary>
    /// Renames the files of removed segments, so that they are deleted later. May be called without the gate.
    /// </summary>
    public void RemoveTaken(long dueMs)
    {
        // Locks this object, because a separate lock for each partition would cost memory for a rare case.
        lock (this)
        {
            foreach (Segment segment in _taken)
            {
                Delete(segment, dueMs);
            }

            _taken = [];
        }
    }

    /// <summary>
    /// Removes the segments from an index on from the list, and returns them. At least one must remain. Their files are
    /// renamed by <see cref="RemoveNewest"/>.
    /// </summary>
    public Segment[] TakeNewest(int fromIndex)
    {
        Segment[] segments = _segments;
        Invariant.That(fromIndex > 0);
        Volatile.Write(ref _segments, segments[..fromIndex]);
        return segments[fromIndex..];
    }

    /// <summary>May be repeated after a failure.</summary>
    public void RemoveNewest(Segment[] taken, long dueMs)
    {
        lock (this)
        {
            for (int i = taken.Length - 1; i >= 0; i--)
            {
                // Newest first, so that a crash leaves no gap.
                Delete(taken[i], dueMs);
            }
        }
    }

    /// <summary>
    /// Replaces segments by a compacted one, whose content is durable. Takes the gate only briefly, and not while files
    /// are renamed; concurrent deletions wait. Returns false if one of the segments is active or no longer there.
    /// </summary>
    /// <param name="mayReplace">Asked under the gate.</param>
    public bool TryReplace(Lock gate, Func<bool> mayReplace, Segment[] old, Segment compacted, long dueMs)
    {
        lock (gate)
        {
            Segment[] segments = _segments;
            int at = Array.IndexOf(segments, old[0]);
            int end = at + old.Length;
            if (!mayReplace()
                || at < 0
                || end >= segments.Length
                || !segments.AsSpan(at, old.Length).SequenceEqual(old))
            {
                return false;
            }

            Monitor.Enter(this);
            // Before any file is renamed, so that readers that look up a segment find one that has its files.
            Volatile.Write(ref _segments, [.. segments[..at], compacted, .. segments[end..]]);
        }

        try
        {
            // A crash leaves either the old segments or, after the first rename, a swap that recovery completes.
            compacted.Files.MoveTo(SegmentFileNames.Swap);
            foreach (Segment segment in old)
            {
                segment.Retire();
                segment.Files.MoveTo(SegmentFileNames.Deleted).ForEach(path => _host.DeleteFileAt(path, dueMs));
            }

            compacted.Files.MoveTo("");
            return true;
        }
        catch (DiskException failure) when (failure.IsTransient)
        {
            // The log cannot be used with only some of the files renamed, so even a transient failure is final.
            throw new DiskException(DiskError.Failed, _directory, "compacted files cannot be renamed", failure);
        }
        finally
        {
            Monitor.Exit(this);
        }
    }

    /// <summary>
    /// Replaces all segments in the list by an empty one, and returns them. The files follow with
    /// <see cref="ReplaceFiles"/>.
    /// </summary>
    public Segment[] TakeAll(Offset baseOffset, LogConfig config, long nowMs)
    {
        Segment[] old = _segments;
        var files = new SegmentFiles(_disk, _directory, baseOffset);
        // Before the files are deleted, so that readers that miss one see that the list has changed.
        Volatile.Write(
            ref _segments,
            [new Segment(files, _host.OpenSegments, baseOffset, 0, config.IndexIntervalBytes, nowMs)]);
        return old;
    }

    /// <summary>
    /// Creates the file of the empty segment and removes those of the old ones. May be repeated after a failure.
    /// </summary>
    public void ReplaceFiles(Segment[] old, long dueMs)
    {
        lock (this)
        {
            Array.ForEach(old, static segment => segment.Retire());
            // The new file may have the same name.
            RemoveTaken(dueMs);
            // The new file is created first, so that there is always a file whose name says where the log begins.
            Segment active = Active;
            active.Files.Delete(SegmentFileNames.TransactionIndex);
            active.MakeFile();
            foreach (Segment segment in old)
            {
                if (segment.BaseOffset != active.BaseOffset)
                {
                    Delete(segment, dueMs);
                }
            }
        }
    }

    /// <summary>See <see cref="TruncationMark"/>.</summary>
    public bool HasTruncationMark { get; set; }

    public void MarkTruncation()
    {
        HasTruncationMark = true;
        TruncationMark.Set(_disk, _directory);
    }

    /// <summary>Makes the truncation durable.</summary>
    public void SyncTruncated() => TruncationMark.SyncTruncated(_disk, _directory, Active);

    /// <summary>To be called when the validated positions contain the new end.</summary>
    public void RemoveTruncationMark()
    {
        TruncationMark.Remove(_disk, _directory);
        HasTruncationMark = false;
    }

    public void ReleaseFiles()
    {
        foreach (Segment segment in All)
        {
            segment.ReleaseFile();
        }
    }

    private void Delete(Segment segment, long dueMs)
    {
        // Readers that have the file open keep it. Others notice that it is gone and retry.
        segment.Retire();
        foreach (string suffix in SegmentFileNames.Owned)
        {
            string path = SegmentFileNames.PathOf(_directory, segment.BaseOffset, suffix);
            if (_disk.FileExists(path))
            {
                _disk.Rename(path, path + SegmentFileNames.Deleted);
                _host.DeleteFileAt(path + SegmentFileNames.Deleted, dueMs);
            }
        }
    }
}
