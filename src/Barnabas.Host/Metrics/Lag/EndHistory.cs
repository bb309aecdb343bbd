namespace Barnabas.Host;

/// <summary>When the end of a partition was first seen at which offsets. Pure.</summary>
/// <remarks>Invariant: ends and times increase.</remarks>
internal sealed class EndHistory
{
    internal const int PointsMax = 64;

    private readonly List<(long End, MonotonicTime Time)> _points = [];

    /// <summary>Null until an end was added.</summary>
    public long? End => _points.Count > 0 ? _points[^1].End : null;

    public Uuid TopicId { get; init; }

    internal int Count => _points.Count;

    /// <param name="oldestUnread">The lowest offset whose age will be queried.</param>
    public void Add(long end, long oldestUnread, MonotonicTime now)
    {
        // After a truncation, the records that are left are as old as before.
        MonotonicTime since = FirstSeen(end - 1) ?? now;
        _points.RemoveAll(point => point.End >= end || point.End <= oldestUnread);
        _points.Add((end, since));
        if (_points.Count > PointsMax)
        {
            _points.RemoveAt(LeastNeeded(now));
        }
    }

    /// <summary>When the record at this offset was first seen to exist; null if it was not.</summary>
    public MonotonicTime? FirstSeen(long offset) =>
        _points.FindIndex(point => point.End > offset) is >= 0 and var found ? _points[found].Time : null;

    /// <summary>
    /// The point between the closest neighbours, relative to their age. Never the first one, so the age is exact for
    /// the slowest group if it is stalled.
    /// </summary>
    private int LeastNeeded(MonotonicTime now) => Enumerable.Range(1, _points.Count - 2).MinBy(i =>
        (_points[i + 1].Time - _points[i - 1].Time) / (now - _points[i - 1].Time));
}
