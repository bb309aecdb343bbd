using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>
/// The bytes of a simulated file: what readers see, and for each page that differs the content on the platter.
/// Invariant: <c>_platter[p]</c> is null if and only if page p is the same in both.
/// </summary>
internal sealed class SimulatedInode : SimulatedEntry
{
    public const int PageSize = 4096;
    private const int SectorSize = 512;
    private static readonly byte[] ZeroPage = new byte[PageSize];

    private readonly List<int> _dirty = [];
    private byte[] _content = [];
    private byte[]?[] _platter = [];
    private bool[] _isDirty = [];
    private byte[]? _sparePage;
    private long _durableLength;
    private long _shortest;
    private long _reserved;

    public long Length { get; private set; }

    /// <summary>The time of the last change by the wall clock; not affected by power failures.</summary>
    public long ModifiedMs { get; set; }

    /// <summary>The number of names and open files that refer to it.</summary>
    public int Users { get; set; }

    /// <summary>False from the loss of the page cache until a process reads the file.</summary>
    public bool IsCached { get; set; } = true;

    public long Pages => PagesOf(Math.Max(Length, _reserved));

    public static long PagesOf(long bytes) => (bytes + PageSize - 1) / PageSize;

    public bool IsDirtyAt(long position) => position < Length && _isDirty[position / PageSize];

    public int Read(Span<byte> destination, long position)
    {
        int count = (int)Math.Clamp(Length - position, 0, destination.Length);
        if (count > 0)
        {
            _content.AsSpan((int)position, count).CopyTo(destination);
        }

        return count;
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        IsCached |= Length == 0;
        if (source.IsEmpty)
        {
            return;
        }

        long end = position + source.Length;
        Grow(end);
        TouchRange(position, end);
        source.CopyTo(_content.AsSpan((int)position));
        Length = Math.Max(Length, end);
    }

    public void SetLength(long length)
    {
        if (length < Length)
        {
            TouchRange(length, Length);
            _content.AsSpan((int)length, (int)(Length - length)).Clear();
            _reserved = Math.Min(_reserved, length);
        }
        else
        {
            Grow(length);
        }

        Length = length;
        _shortest = Math.Min(_shortest, length);
    }

    public void Reserve(long length) => _reserved = Math.Max(_reserved, length);

    public void Sync()
    {
        foreach (int page in _dirty)
        {
            _sparePage = ReferenceEquals(_platter[page], ZeroPage) ? _sparePage : _platter[page];
            _platter[page] = null;
            _isDirty[page] = false;
        }

        _dirty.Clear();
        _durableLength = Length;
        _shortest = Length;
    }

    /// <summary>
    /// A failed sync: some dirty pages are written, others are not, and all are marked clean, so that a later sync does
    /// not write them either.
    /// </summary>
    public void SyncBadly(SimulatedRandom random)
    {
        foreach (int page in _dirty)
        {
            _isDirty[page] = false;
            if (random.OneIn(2))
            {
                _platter[page] = null;
            }
        }

        _dirty.Clear();
    }

    public void LosePower(SimulatedRandom random)
    {
        IsCached = false;
        long length = DrawLength(random);
        Grow(length);
        for (int page = 0; page < _platter.Length; page++)
        {
            if (_platter[page] is { } old)
            {
                bool cutOff = (long)page * PageSize >= Length;
                bool lost = cutOff || !_isDirty[page];
                Settle(page, old, lost ? 0 : random.Next(5), random);
                _platter[page] = null;
                _isDirty[page] = false;
            }
        }

        _dirty.Clear();
        _content.AsSpan((int)length).Clear();
        Length = length;
        _durableLength = length;
        _shortest = length;
    }

    public void FlipBit(long position, int bit)
    {
        Invariant.That(position < Length);
        _content[position] ^= (byte)(1 << bit);
        if (_platter[position / PageSize] is { } old && !ReferenceEquals(old, ZeroPage))
        {
            old[position % PageSize] ^= (byte)(1 << bit);
        }
    }

    // With probability 2/5 the page is lost, with 2/5 it is kept, and with 1/5 each sector is decided separately.
    private void Settle(int page, byte[] old, int fate, SimulatedRandom random)
    {
        Span<byte> now = _content.AsSpan(page * PageSize, PageSize);
        switch (fate)
        {
            case 0 or 1:
                old.CopyTo(now);
                break;
            case 4:
                for (int sector = 0; sector < PageSize; sector += SectorSize)
                {
                    if (random.OneIn(2))
                    {
                        old.AsSpan(sector, SectorSize).CopyTo(now[sector..]);
                    }
                }

                break;
        }
    }

    // The length is lost, kept, or something in between, as during an append.
    private long DrawLength(SimulatedRandom random)
    {
        if (_durableLength == Length && _shortest == Length)
        {
            return Length;
        }

        return random.Next(4) switch
        {
            0 => _durableLength,
            1 => random.Between(Math.Min(_shortest, Length), Length),
            _ => Length,
        };
    }

    private void Grow(long length)
    {
        if (length <= _content.Length)
        {
            return;
        }

        long capacity = PagesOf(Math.Max(length, Math.Min(_content.Length * 2L, int.MaxValue / 2))) * PageSize;
        Array.Resize(ref _content, (int)capacity);
        Array.Resize(ref _platter, (int)(capacity / PageSize));
        Array.Resize(ref _isDirty, _platter.Length);
    }

    private void TouchRange(long from, long to)
    {
        for (int page = (int)(from / PageSize); (long)page * PageSize < to; page++)
        {
            Touch(page);
        }
    }

    private void Touch(int page)
    {
        if (_platter[page] is null)
        {
            // A page beyond the end of the file was never written and needs no copy, which makes appending cheap.
            _platter[page] = (long)page * PageSize >= Math.Max(_durableLength, Length) ? ZeroPage : CopyOf(page);
        }

        // A page that was lost by a failed sync also differs from the platter, but becomes dirty again only here.
        if (!_isDirty[page])
        {
            _isDirty[page] = true;
            _dirty.Add(page);
        }
    }

    private byte[] CopyOf(int page)
    {
        byte[] copy = _sparePage ?? new byte[PageSize];
        _sparePage = null;
        _content.AsSpan(page * PageSize, PageSize).CopyTo(copy);
        return copy;
    }
}
