namespace Barnabas.WebConsole;

/// <summary>
/// The offsets of one partition that a reader requested but did not receive. A compacted log can have millions of such
/// ranges, so only the highest few are kept. Pure; not thread-safe.
/// </summary>
internal sealed class MissingOffsets
{
    private const int RangesMax = 5;

    /// <summary>In ascending order, and not adjacent.</summary>
    private readonly List<OffsetRange> _ranges = [];

    /// <summary>The end of the highest range that was not kept.</summary>
    private long _droppedTo;

    private long _first = long.MaxValue;

    public void Add(OffsetRange range)
    {
        _first = Math.Min(_first, range.Start);
        int at = _ranges.Count;
        for (; at > 0 && _ranges[at - 1].End >= range.Start; at--)
        {
            if (_ranges[at - 1] is var known && known.Start <= range.End)
            {
                range = new(Math.Min(range.Start, known.Start), Math.Max(range.End, known.End));
                _ranges.RemoveAt(at - 1);
            }
        }

        _ranges.Insert(at, range);
        if (_ranges.Count > RangesMax)
        {
            _droppedTo = Math.Max(_droppedTo, _ranges[0].End);
            _ranges.RemoveAt(0);
        }
    }

    public bool HasAnyBefore(long offset) => _first < offset;

    /// <summary>Such as <c>offsets 3 to 7, 9</c>; null if none is missing from the given offset on.</summary>
    public string? Describe(long from)
    {
        OffsetRange[] ranges =
        [
            .. _ranges.Where(range => range.End > from)
                .Select(range => range with { Start = Math.Max(range.Start, from) }),
        ];
        return ranges is [] ? null
            : (ranges is [{ Length: 1 }] ? "offset " : "offsets ")
                + string.Join(", ", ranges.Select(static range =>
                    range.Length == 1 ? $"{range.Start}" : $"{range.Start} to {range.End - 1}"))
                + (_droppedTo > from ? " and earlier ones" : "");
    }
}
