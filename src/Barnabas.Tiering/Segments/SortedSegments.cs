using System.Collections;
using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>
/// Finished segments, ordered by end and id. Immutable. They are packed into pages, because an object, an array and a
/// tree node for each would take more than twice the memory.
/// </summary>
internal sealed class SortedSegments : IReadOnlyCollection<RemoteSegment>
{
    private const int PageRowsMax = 32;

    private static readonly Comparer<Row[]> ByLastRow =
        Comparer<Row[]>.Create(static (one, other) => one[^1].Key.CompareTo(other[^1].Key));

    /// <summary>None is empty.</summary>
    private readonly ImmutableList<Row[]> _pages;

    private SortedSegments(ImmutableList<Row[]> pages, int count) => (_pages, Count) = (pages, count);

    public static SortedSegments Empty { get; } = new([], 0);

    public int Count { get; }

    /// <summary>The segment must not be contained.</summary>
    public SortedSegments Add(RemoteSegment segment)
    {
        (int number, int at) = Seek(segment.End, segment.Id);
        if (number == _pages.Count)
        {
            if (number == 0 || _pages[number - 1].Length == PageRowsMax)
            {
                return new(_pages.Add([new(segment)]), Count + 1);
            }

            at = _pages[--number].Length;
        }

        Row[] page = [.. _pages[number].AsSpan(0, at), new(segment), .. _pages[number].AsSpan(at)];
        const int Half = PageRowsMax / 2;
        return new(
            page.Length <= PageRowsMax
                ? _pages.SetItem(number, page)
                : _pages.SetItem(number, page[Half..]).Insert(number, page[..Half]),
            Count + 1);
    }

    /// <summary>The segment must be contained.</summary>
    public SortedSegments Remove(RemoteSegment segment)
    {
        (int number, int at) = Seek(segment.End, segment.Id);
        Row[] page = [.. _pages[number].AsSpan(0, at), .. _pages[number].AsSpan(at + 1)];
        return new(page.Length == 0 ? _pages.RemoveAt(number) : _pages.SetItem(number, page), Count - 1);
    }

    public RemoteSegment? Find(Offset end, Uuid id) =>
        Seek(end, id) is var (number, at) && number < _pages.Count && _pages[number][at].Key == (end, id)
            ? _pages[number][at].Unpack()
            : null;

    /// <summary>Those that end after an offset.</summary>
    public IEnumerable<RemoteSegment> After(Offset offset) => From(Seek(offset + 1, new(long.MinValue, long.MinValue)));

    public IEnumerable<RemoteSegment> Backwards()
    {
        for (int number = _pages.Count - 1; number >= 0; number--)
        {
            Row[] page = _pages[number];
            for (int at = page.Length - 1; at >= 0; at--)
            {
                yield return page[at].Unpack();
            }
        }
    }

    public IEnumerator<RemoteSegment> GetEnumerator() => From((0, 0)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IEnumerable<RemoteSegment> From((int Number, int At) first)
    {
        for ((int number, int at) = first; number < _pages.Count; (number, at) = (number + 1, 0))
        {
            for (Row[] page = _pages[number]; at < page.Length; at++)
            {
                yield return page[at].Unpack();
            }
        }
    }

    /// <summary>The first row that is not before a key; after the last page if there is none.</summary>
    private (int Number, int At) Seek(Offset end, Uuid id)
    {
        int found = _pages.BinarySearch([new() { Key = (end, id) }], ByLastRow);
        int number = found < 0 ? ~found : found;
        return (number, number == _pages.Count
            ? 0
            : Array.FindIndex(_pages[number], row => row.Key.CompareTo((end, id)) >= 0));
    }

    private readonly struct Row(RemoteSegment segment)
    {
        private readonly Offset _start = segment.Start;
        private readonly long _maxTimestamp = segment.MaxTimestamp;
        private readonly long _eventTimestamp = segment.EventTimestamp;
        private readonly int _size = segment.Size;
        private readonly LeaderEpoch _lastEpoch = segment.LastEpoch;
        private readonly bool _mayHaveAborts = segment.MayHaveAborts;
        private readonly ImmutableArray<byte> _customMetadata = segment.CustomMetadata;

        /// <summary>Default in the usual case: one epoch, from the start of the segment.</summary>
        private readonly ImmutableArray<EpochEntry> _epochs =
            segment.Epochs is [var only] && only.StartOffset == segment.Start ? default : segment.Epochs;

        public (Offset End, Uuid Id) Key { get; init; } = (segment.End, segment.Id);

        public RemoteSegment Unpack() =>
            new(Key.Id, _start, Key.End, _size, _maxTimestamp, _epochs.IsDefault ? [new(_lastEpoch, _start)] : _epochs)
            {
                State = RemoteSegmentState.CopyFinished,
                EventTimestamp = _eventTimestamp,
                MayHaveAborts = _mayHaveAborts,
                CustomMetadata = _customMetadata,
            };
    }
}
