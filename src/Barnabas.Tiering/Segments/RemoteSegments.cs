using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>
/// The remote segments of a partition, from all its leaders. They may overlap, and after an unclean election contradict
/// each other: see <see cref="RemoteLineage"/>. One thread applies events; any may read the finished segments.
/// </summary>
public sealed class RemoteSegments(string topic, TopicIdPartition partition)
{
    /// <summary>Retention deletes the oldest segments, so they are found without an index.</summary>
    private const int ScannedMax = 16;

    private readonly SortedDictionary<Uuid, RemoteSegment> _unfinished = [];
    private volatile SortedSegments _finished = SortedSegments.Empty;
    private volatile ImmutableHashSet<Uuid> _discarded = [];
    private Dictionary<Uuid, Offset>? _endsById;
    private long _offsetsMax;

    public string Topic => topic;

    public TopicIdPartition Partition => partition;

    /// <summary>The readable segments, ordered by their ends.</summary>
    public IReadOnlyCollection<RemoteSegment> Finished => _finished;

    /// <summary>The readable segments, from the last to the first.</summary>
    public IEnumerable<RemoteSegment> Latest => _finished.Backwards();

    /// <summary>Those that are being copied or deleted.</summary>
    public IEnumerable<RemoteSegment> Unfinished => _unfinished.Values;

    public int Count => _finished.Count + _unfinished.Count;

    /// <summary>The size of the finished segments.</summary>
    public long Bytes { get; private set; }

    /// <summary>No finished segment spans more offsets.</summary>
    public long OffsetsMax => Volatile.Read(ref _offsetsMax);

    /// <summary>Ignores repeated events and those that would skip or undo a state, as Apache Kafka does.</summary>
    public void Apply(RemoteSegment change)
    {
        lock (_unfinished)
        {
            ApplyLocked(change);
        }
    }

    /// <summary>False if a segment was never recorded, or its deletion has finished. From any thread.</summary>
    public bool Contains(RemoteSegment segment)
    {
        lock (_unfinished)
        {
            return _unfinished.ContainsKey(segment.Id) || _finished.Find(segment.End, segment.Id) is not null;
        }
    }

    /// <summary>Notes that the deletion of a segment may yet be recorded. It stays readable. From any thread.</summary>
    public void NoteDiscarded(RemoteSegment segment)
    {
        lock (_unfinished)
        {
            _discarded = _discarded.Add(segment.Id);
        }
    }

    /// <summary>See <see cref="NoteDiscarded"/>. From any thread.</summary>
    public bool IsDiscarded(RemoteSegment segment) => _discarded.Contains(segment.Id);

    /// <summary>Frees the index that deletions in another order have needed.</summary>
    public void Trim() => _endsById = null;

    /// <summary>The finished segments that end after an offset, in order.</summary>
    public IEnumerable<RemoteSegment> After(Offset offset) => _finished.After(offset);

    /// <summary>The finished segments that contain an offset.</summary>
    public IEnumerable<RemoteSegment> At(Offset offset) => After(offset)
        .TakeWhile(segment => segment.End - offset <= OffsetsMax).Where(segment => segment.Start <= offset);

    public StoredSegment Locate(RemoteSegment segment) =>
        new(topic, partition, segment.Id, segment.Start.Value, segment.Size)
        {
            CustomMetadata = segment.CustomMetadata.AsMemory(),
        };

    private void ApplyLocked(RemoteSegment change)
    {
        RemoteSegment? known = _unfinished.GetValueOrDefault(change.Id);
        switch (change.State, known?.State)
        {
            case (RemoteSegmentState.CopyStarted, null) when _finished.Find(change.End, change.Id) is null:
                _unfinished.Add(change.Id, change);
                break;
            case (RemoteSegmentState.CopyFinished, RemoteSegmentState.CopyStarted):
                Finish(Updated(known!));
                break;
            case (RemoteSegmentState.DeleteStarted, _) when (known ?? TakeFinished(change.Id)) is { } deleted:
                _unfinished[change.Id] = Updated(deleted);
                break;
            case (RemoteSegmentState.DeleteFinished, RemoteSegmentState.DeleteStarted):
                _unfinished.Remove(change.Id);
                _discarded = _discarded.Remove(change.Id);
                break;
            default:
                break;
        }

        RemoteSegment Updated(RemoteSegment segment) => segment with
        {
            State = change.State,
            EventTimestamp = change.EventTimestamp,
            CustomMetadata = change.CustomMetadata,
        };
    }

    private void Finish(RemoteSegment segment)
    {
        _unfinished.Remove(segment.Id);
        Volatile.Write(ref _offsetsMax, Math.Max(_offsetsMax, segment.End - segment.Start));
        _finished = _finished.Add(segment);
        _endsById?.TryAdd(segment.Id, segment.End);
        Bytes += segment.Size;
    }

    private RemoteSegment? TakeFinished(Uuid id)
    {
        RemoteSegment? found = _finished.Take(ScannedMax).FirstOrDefault(segment => segment.Id == id);
        if (found is null)
        {
            _endsById ??= _finished.DistinctBy(static segment => segment.Id)
                .ToDictionary(static segment => segment.Id, static segment => segment.End);
            found = _endsById.TryGetValue(id, out Offset end) ? _finished.Find(end, id) : null;
        }

        if (found is not null)
        {
            _finished = _finished.Remove(found);
            _endsById?.Remove(id);
            Bytes -= found.Size;
        }

        return found;
    }
}
