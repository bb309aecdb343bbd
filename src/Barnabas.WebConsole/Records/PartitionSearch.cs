using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// The matches of one partition in the order of a search, a bounded number at a time. A log can only be read forward,
/// so a backward search reads windows of offsets, each before the previous one. Not thread-safe.
/// </summary>
/// <param name="keepMax">The most matches that one read adds. Fewer than twice as many are held.</param>
internal sealed class PartitionSearch(int partition, OffsetRange range, bool isBackward, int keepMax)
{
    /// <summary>The last fetch of a window reads beyond its end, which hardly counts at this size.</summary>
    private const long WindowBytes = 4 << 20;

    private const int FirstWidth = 256;

    private readonly Queue<(long Offset, long Timestamp)> _matches = new();
    private readonly long _length = range.Length;
    private OffsetRange _unread = range;
    private long _width = FirstWidth;

    /// <summary>The nearest time that an unread record is expected to have.</summary>
    private long _readTo = isBackward ? long.MaxValue : long.MinValue;

    public int Partition => partition;

    public bool HasMatch => _matches.Count > 0;

    public bool IsExhausted => !HasMatch && _unread.Length == 0;

    /// <summary>The partition cannot be read; the reader has noted why.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>
    /// It must read before a match is taken: it has none, or going backward there may be a newer one behind it.
    /// </summary>
    public bool NeedsRead => !HasFailed && _unread.Length > 0
        && (!HasMatch || (isBackward && _matches.Count < keepMax && _matches.Peek().Timestamp < _readTo));

    /// <summary>The offsets that were read.</summary>
    public long Scanned => _length - _unread.Length;

    /// <summary>The time of the next match, or before a read the nearest that it is expected to have.</summary>
    public long NextTime => NeedsRead ? _readTo : _matches.Peek().Timestamp;

    /// <summary>The offset that separates the matches that were taken from all others.</summary>
    public long Position => (isBackward, HasMatch) switch
    {
        (true, true) => _matches.Peek().Offset + 1,
        (true, false) => _unread.End,
        (false, true) => _matches.Peek().Offset,
        (false, false) => _unread.Start,
    };

    public long Taken { get; private set; }

    public long Take()
    {
        Taken++;
        return _matches.Dequeue().Offset;
    }

    /// <summary>Reads on, if it needs to. It may find no match.</summary>
    /// <param name="goesOn">Called after each fetch; false gives up the current window.</param>
    public async Task ReadAsync(RecordMatcher matcher, Func<Task<bool>> goesOn)
    {
        if (isBackward)
        {
            await ReadWindowAsync(matcher, goesOn);
            return;
        }

        long? next = await matcher.StepAsync(partition, _unread, Add);
        HasFailed = next is null;
        _unread = _unread with { Start = next ?? _unread.Start };
        _readTo = _matches.Count == keepMax ? _matches.Last().Timestamp : matcher.Scanner.LastTime ?? _readTo;
        await goesOn();

        bool Add(in RecordBatch batch, in Record record)
        {
            _matches.Enqueue((record.Offset.Value, record.Timestamp));
            return _matches.Count < keepMax;
        }
    }

    private async Task ReadWindowAsync(RecordMatcher matcher, Func<Task<bool>> goesOn)
    {
        OffsetRange window = _unread with { Start = _unread.End - Math.Min(_width, _unread.Length) };
        Queue<(long Offset, long Timestamp)> newest = new();
        (long count, long bytesBefore) = (0, matcher.Scanner.Bytes);
        long? latest = null;
        RecordVisitor keep = KeepNewest;
        for (long from = window.Start; from < window.End;)
        {
            long? next = await matcher.StepAsync(partition, window with { Start = from }, keep);
            HasFailed = next is null;
            if (next is null || !await goesOn())
            {
                return;
            }

            from = next.Value;
            latest = latest is null || matcher.Scanner.LatestTime > latest ? matcher.Scanner.LatestTime : latest;
        }

        // The first time of the window would be a closer bound, but it may be that of a late record.
        _readTo = latest ?? _readTo;

        // Matches that did not fit are read again with the next window.
        long start = count > keepMax ? newest.Peek().Offset : window.Start;
        long bytes = matcher.Scanner.Bytes - bytesBefore;
        _width = count > keepMax ? window.End - start
            : bytes > 4 * WindowBytes ? Math.Max(1, _width / 4)
            : bytes < WindowBytes && count <= keepMax / 4 ? Math.Min(_width, long.MaxValue / 4) * 4
            : _width;
        _unread = _unread with { End = start };
        MergeOrder.Append(_matches, newest);

        bool KeepNewest(in RecordBatch batch, in Record record)
        {
            newest.Enqueue((record.Offset.Value, record.Timestamp));
            return ++count <= keepMax || newest.TryDequeue(out _);
        }
    }
}
