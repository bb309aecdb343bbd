using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage;

/// <summary>
/// The first and the largest timestamp of a segment, which are read from its files at their first use. Only the writer
/// of the log uses it, except for <see cref="ReadMax"/> and <see cref="ReadFirst"/>.
/// </summary>
/// <param name="gate">The lock under which the segment is sealed and reopened.</param>
internal sealed class SegmentTimestamps(Segment segment, Lock gate)
{
    private const long Unknown = -2;

    // Cached by readers of a sealed segment whose writer has not looked them up.
    private long _sealedMax = Unknown;
    private long _sealedFirst = Unknown;
    private long _first = Unknown;

    /// <summary>The largest timestamp; -1 if there is none. Valid after <see cref="LookUpMax"/>.</summary>
    public long Max { get; private set; } = segment.Size == 0 ? RecordBatch.NoTimestamp : Unknown;

    /// <summary>The last offset of the batch with <see cref="Max"/>.</summary>
    public Offset OffsetOfMax { get; private set; } = Offset.None;

    /// <summary>Determines the largest timestamp from the time index and the batches after its last entry.</summary>
    public void LookUpMax()
    {
        if (Max == Unknown)
        {
            (Max, OffsetOfMax) = SegmentSearch.MaxTimestamp(segment);
        }
    }

    /// <summary>The largest timestamp, from any thread.</summary>
    public long ReadMax()
    {
        long known = Max;
        known = known == Unknown ? Interlocked.Read(ref _sealedMax) : known;
        if (known == Unknown)
        {
            known = SegmentSearch.MaxTimestamp(segment).Timestamp;
            lock (gate)
            {
                _sealedMax = segment.IsSealed ? known : Unknown;
            }
        }

        return known;
    }

    /// <summary>
    /// The largest timestamp, for retention. If no record has one, the file's modification time, which survives a
    /// restart.
    /// </summary>
    public long MaxOrLastModified()
    {
        if (Interlocked.Read(ref _sealedMax) == Unknown)
        {
            LookUpMax();
        }

        return ReadMax() is >= 0 and long known ? known : segment.Files.LastModifiedMs();
    }

    /// <summary>The largest timestamp of the first batch, which gives the segment's age; -1 if it is empty.</summary>
    public long LookUpFirst()
    {
        if (_first == Unknown && segment.Size > 0)
        {
            _first = SegmentSearch.FirstTimestamp(segment);
        }

        return _first == Unknown ? RecordBatch.NoTimestamp : _first;
    }

    /// <summary><see cref="LookUpFirst"/> from any thread.</summary>
    public long ReadFirst()
    {
        long known = Interlocked.Read(ref _first);
        known = known == Unknown ? Interlocked.Read(ref _sealedFirst) : known;
        if (known == Unknown)
        {
            known = SegmentSearch.FirstTimestamp(segment);
            lock (gate)
            {
                _sealedFirst = segment.IsSealed ? known : Unknown;
            }
        }

        return known;
    }

    public void OnAppended(RecordBatch batch, int position)
    {
        long timestamp = batch.MaxTimestamp;
        if (position == 0)
        {
            _first = timestamp;
        }

        LookUpMax();
        if (timestamp > Max)
        {
            SetMax(timestamp, batch.LastOffset);
        }
    }

    public void OnTruncated()
    {
        SetMax(segment.Size == 0 ? RecordBatch.NoTimestamp : Unknown, Offset.None);
        _first = Unknown;
    }

    /// <summary>Under the gate, when a sealed segment is written again.</summary>
    public void OnReopened() => _sealedMax = _sealedFirst = Unknown;

    public void SetMax(long timestamp, Offset offset) => (Max, OffsetOfMax) = (timestamp, offset);
}
