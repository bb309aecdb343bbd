using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The buffer of a request that is still arriving. It is replaced by one of twice the size when it is full; the content
/// is copied a part at a time, because copying tens of megabytes at once would block the reactor. Meanwhile, new bytes
/// go to the new buffer already.
/// </summary>
internal struct GrowingBuffer
{
    /// <summary>Copying so many bytes to new memory takes less than a millisecond.</summary>
    public const int CopyBytesMax = 1 << 20;

    private BufferLease _current;
    private BufferLease _previous;
    private int _copied;
    private int _toCopy;

    /// <summary>The beginning of the content is still being copied; the rest can be written.</summary>
    public readonly bool IsCopying => !_previous.IsEmpty;

    /// <summary>The current buffer. The first bytes are always there, also during the copy.</summary>
    public readonly BufferLease Lease => _current;

    /// <summary>Uses a buffer from now on; there must be none.</summary>
    public void Set(BufferLease lease) => _current = lease;

    /// <summary>Continues in a larger buffer. Not while <see cref="IsCopying"/>.</summary>
    public void MoveTo(BufferLease larger, int length)
    {
        Invariant.That(!IsCopying);
        (_previous, _current) = (_current, larger);
        (_copied, _toCopy) = (0, length);
        CopyMore();
    }

    /// <summary>Copies up to <see cref="CopyBytesMax"/> bytes.</summary>
    public void CopyMore()
    {
        if (!IsCopying)
        {
            return;
        }

        int count = Math.Min(CopyBytesMax, _toCopy - _copied);
        _previous.Span.Slice(_copied, count).CopyTo(_current.Span[_copied..]);
        _copied += count;
        if (_copied == _toCopy)
        {
            _previous.Return();
            _previous = default;
        }
    }

    /// <summary>Hands the buffer over to the caller. Not while <see cref="IsCopying"/>.</summary>
    public BufferLease Take()
    {
        Invariant.That(!IsCopying);
        BufferLease taken = _current;
        _current = default;
        return taken;
    }

    public void Return()
    {
        _previous.Return();
        _current.Return();
        this = default;
    }
}
