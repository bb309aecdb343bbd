using System.Buffers.Binary;

using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Extracts whole frames from a stream: small ones in the receive buffer of the reactor, larger ones in buffers of
/// their own, which are rented when bytes have arrived. An idle stream needs no buffer.
/// </summary>
/// <remarks>
/// Usage in each turn: <see cref="Receive"/>, then <see cref="TryNext"/> until it returns false, then
/// <see cref="KeepRest"/>. Invariant between turns: <c>_partial</c> begins with the start of a frame and contains no
/// whole one.
/// </remarks>
internal sealed class FrameReceiver
{
    /// <summary>
    /// The whole buffer is rented at once for frames up to this length; for longer ones it grows as bytes arrive.
    /// </summary>
    private const int RentedAheadMax = 16 << 20;

    private readonly IConnection _transport;
    private readonly Func<byte[]> _currentSlab;
    private readonly BufferPool _pool;
    private byte[] _slab;
    private BufferLease _partial;
    private int _partialLength;
    private byte[] _bytes;
    private int _at;
    private int _end;

    /// <param name="slab">Returns the receive buffer of the reactor. Its content is valid for one turn.</param>
    public FrameReceiver(IConnection transport, Func<byte[]> slab, BufferPool pool)
    {
        _transport = transport;
        _currentSlab = slab;
        _pool = pool;
        _bytes = _slab = slab();
    }

    /// <summary>
    /// The maximum size of a frame, including its length field. At first only enough for the supported versions: the
    /// other side may speak another protocol, whose first bytes look like a huge length.
    /// </summary>
    public int FrameBytesMax { get; set; } = 1 << 20;

    /// <summary>Why a frame could not be received because of its size; otherwise null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Receives bytes. False if the stream has ended or is malformed, or if there is no memory.</summary>
    public bool Receive()
    {
        _at = 0;
        _end = 0;
        if (_partialLength >= sizeof(int) && FrameBytes(_partial.Span) is var total && total > _slab.Length)
        {
            return IsAllowed(total) && ReceiveInPlace(total);
        }

        _bytes = _slab = _currentSlab();
        int have = _partialLength;
        _partial.Span[..have].CopyTo(_slab);
        ReturnPartial();
        IoResult received = _transport.Receive(_slab.AsSpan(have));
        _end = have + received.Count;
        return received.Status != IoStatus.Closed;
    }

    /// <summary>The next whole frame without its length, valid until the next call.</summary>
    public bool TryNext(out Span<byte> frame)
    {
        frame = default;
        Span<byte> rest = _bytes.AsSpan(_at, _end - _at);
        if (rest.Length < sizeof(int) || FrameBytes(rest) is var total && (total < sizeof(int) || total > rest.Length))
        {
            return false;
        }

        frame = rest[sizeof(int)..total];
        _at += total;
        return true;
    }

    /// <summary>
    /// Passes on the buffer of the last frame, which the caller must return. False if it is in that of the reactor.
    /// </summary>
    public bool TryDetach(out BufferLease buffer)
    {
        if (ReferenceEquals(_bytes, _slab))
        {
            buffer = default;
            return false;
        }

        (buffer, _partial) = (_partial, default);
        (_at, _end) = (0, 0);
        ReturnPartial();
        return true;
    }

    /// <summary>Keeps the beginning of the next frame. False as for <see cref="Receive"/>.</summary>
    public bool KeepRest()
    {
        if (!ReferenceEquals(_bytes, _slab))
        {
            if (_at == _end && _end > 0)
            {
                ReturnPartial();
            }

            return true;
        }

        ReadOnlySpan<byte> rest = _bytes.AsSpan(_at, _end - _at);
        if (rest.IsEmpty)
        {
            return true;
        }

        int wanted = rest.Length;
        if (rest.Length >= sizeof(int))
        {
            int total = FrameBytes(rest);
            if (total < sizeof(int) || !IsAllowed(total))
            {
                return false;
            }

            wanted = total > _slab.Length ? Math.Min(total, RentedAheadMax) : wanted;
        }

        if (!TryRent(wanted, out _partial))
        {
            return false;
        }

        rest.CopyTo(_partial.Span);
        _partialLength = rest.Length;
        return true;
    }

    /// <summary>Releases the buffer at the end of the stream.</summary>
    public void Release() => ReturnPartial();

    /// <summary>The size including the length field; negative if the length is.</summary>
    private static int FrameBytes(ReadOnlySpan<byte> bytes) =>
        (int)Math.Min(int.MaxValue, BinaryPrimitives.ReadInt32BigEndian(bytes) + (long)sizeof(int));

    private bool ReceiveInPlace(int total)
    {
        if (_partialLength == _partial.Length && !TryGrow(total))
        {
            return false;
        }

        int free = Math.Min(_partial.Length, total) - _partialLength;
        IoResult received = _transport.Receive(_partial.Span.Slice(_partialLength, free));
        _partialLength += received.Count;
        _bytes = _partial.Array;
        _end = _partialLength == total ? total : 0;
        return received.Status != IoStatus.Closed;
    }

    private bool TryGrow(int total)
    {
        // Doubling keeps the memory below twice the number of bytes that have arrived.
        if (!TryRent((int)Math.Min(total, 2L * _partialLength), out BufferLease larger))
        {
            return false;
        }

        _partial.Span[.._partialLength].CopyTo(larger.Span);
        _partial.Return();
        _partial = larger;
        return true;
    }

    private bool IsAllowed(int total)
    {
        if (total > FrameBytesMax)
        {
            Refusal = $"it announced a response of {total} bytes, more than {FrameBytesMax}";
        }

        return total <= FrameBytesMax;
    }

    private bool TryRent(int bytes, out BufferLease lease)
    {
        try
        {
            return _pool.TryRent(bytes, "partial response", out lease);
        }
        catch (OutOfMemoryException)
        {
            Refusal = $"there is no memory for {bytes} bytes of its response";
            lease = default;
            return false;
        }
    }

    private void ReturnPartial()
    {
        _partial.Return();
        _partial = default;
        _partialLength = 0;
        _bytes = _slab;
    }
}
