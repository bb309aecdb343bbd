using System.Buffers.Binary;

using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Extracts the requests of a connection from its stream: small ones in the receive buffer of the reactor, large ones
/// in buffers of their own. Keeps partially received requests. Belongs to the reactor of the connection.
/// </summary>
/// <remarks>
/// Usage in each turn: <see cref="Receive"/> or <see cref="Resume"/>, then <see cref="TryNext"/> until it returns
/// false, then <see cref="TryKeepRest"/>. Invariants between turns: the kept bytes begin with the start of a frame;
/// their buffer is at most twice as large as what has arrived, or as an earlier request of the connection, whatever
/// length the frame announced. While it grows, the previous one exists, too.
/// </remarks>
internal sealed class RequestReceiver(IConnection transport, PartialRequests memory, int frameBytesMax)
{
    /// <summary>The minimum size: API key, version, correlation id and the length of the client id.</summary>
    private const int FrameBytesMin = 8;

    /// <summary>
    /// After this many bytes of a large request, other connections get a turn. As many are copied in a turn, so that
    /// the copy ends before the new buffer is full.
    /// </summary>
    private const int LargeBytesPerTurn = GrowingBuffer.CopyBytesMax;

    /// <summary>For a request of this size, a system call of its own costs less than a copy.</summary>
    private const int LargeBytesMin = 64 * 1024;

    /// <summary>What is read first of a request that will probably not fit into the receive buffer.</summary>
    private const int HeadBytes = 16 * 1024;

    private int _frameBytesMin = FrameBytesMin;
    private int _frameBytesMax = frameBytesMax;
    private GrowingBuffer _kept;
    private int _keptLength;
    private bool _trickles;

    // Of the frames that have arrived whole, including their lengths.
    private int _lastFrameBytes;
    private int _largestFrameBytes;

    private int _grownLength;
    private long _grewAt;
    private RetryTimer? _retry;

    // The bytes to be handled in this turn, in the receive buffer or in _kept, and the current position.
    private byte[] _bytes = [];
    private bool _isInSlab;
    private int _at;
    private int _end;

    public PartialRequests Memory { get; private set; } = memory;

    /// <summary>Bytes were kept from an earlier turn. From any thread.</summary>
    public bool HasKept => KeptBytes > 0;

    public int KeptBytes => Volatile.Read(ref _keptLength);

    /// <summary>When the partial request last grew. From any thread.</summary>
    public MonotonicTime GrewAt => new(Volatile.Read(ref _grewAt));

    /// <summary>There may be another request in this turn.</summary>
    public bool HasMore => _end - _at >= sizeof(int);

    /// <summary>
    /// The request has arrived, but needs another turn: <see cref="Receive"/> is to be called again, even if there is
    /// nothing to receive.
    /// </summary>
    public bool NeedsTurn { get; private set; }

    /// <summary>The length that the last frame announced, if it is too small or too large; otherwise null.</summary>
    public int? InvalidLength { get; private set; }

    /// <summary>The API key of the next request of this turn; null if it has not arrived yet.</summary>
    public ApiKey? NextApi => _end - _at >= sizeof(int) + sizeof(short)
        ? (ApiKey)BinaryPrimitives.ReadInt16BigEndian(_bytes.AsSpan(_at + sizeof(int)))
        : null;

    /// <summary>Changes the limits for the frames after the current one.</summary>
    public void Limit(PartialRequests partials, int bytesMax, bool hasHeaders = true) =>
        (Memory, _frameBytesMin, _frameBytesMax) = (partials, hasHeaders ? FrameBytesMin : 0, bytesMax);

    /// <summary>Receives bytes. False if the peer has closed the connection.</summary>
    public bool Receive(byte[] slab)
    {
        if (BytesToGather() is { } total)
        {
            return Gather(total);
        }

        int have = _keptLength;
        _kept.Lease.Span[..have].CopyTo(slab);
        Release();
        int end = have == 0 && _lastFrameBytes > slab.Length ? HeadBytes : slab.Length;
        IoResult received = transport.Receive(slab.AsSpan(have..end));
        Begin(slab, have + received.Count, isSlab: true);
        _trickles = have > 0;
        return received.Status != IoStatus.Closed;
    }

    /// <summary>Continues with the kept bytes, which may contain whole requests.</summary>
    public void Resume() => Begin(_kept.Lease.Array, _keptLength, isSlab: false);

    /// <summary>The next whole frame without its length, valid until the next call.</summary>
    public bool TryNext(out Span<byte> frame)
    {
        frame = default;
        if (!HasMore)
        {
            return false;
        }

        Span<byte> rest = _bytes.AsSpan(_at, _end - _at);
        int size = BinaryPrimitives.ReadInt32BigEndian(rest);
        if (size < _frameBytesMin || size > _frameBytesMax)
        {
            InvalidLength = size;
            return false;
        }

        if (rest.Length - sizeof(int) < size)
        {
            return false;
        }

        frame = rest.Slice(sizeof(int), size);
        _lastFrameBytes = sizeof(int) + size;
        _largestFrameBytes = Math.Max(_largestFrameBytes, _lastFrameBytes);
        _at += _lastFrameBytes;
        _trickles = false;
        return true;
    }

    /// <summary>
    /// Gives the frame that <see cref="TryNext"/> returned a buffer of its own, so that it outlives the turn. The
    /// buffer of a large request is handed over without copying. False if there is no memory.
    /// </summary>
    public bool TryDetach(int frameBytes, out BufferLease buffer, out int start)
    {
        start = _at - frameBytes;
        if (!_isInSlab && _at == _end)
        {
            buffer = _kept.Take();
            Release();
            return true;
        }

        if (!Memory.TryRent(frameBytes, out buffer))
        {
            return false;
        }

        _bytes.AsSpan(start, frameBytes).CopyTo(buffer.Span);
        start = 0;
        return true;
    }

    /// <summary>Keeps the bytes that were not handled. False if there is no memory.</summary>
    public bool TryKeepRest()
    {
        ReadOnlySpan<byte> rest = _bytes.AsSpan(_at, _end - _at);
        if (rest.IsEmpty)
        {
            if (_at > 0)
            {
                Release();
            }

            return true;
        }

        if (_isInSlab)
        {
            if (!TryRentAhead(rest, out BufferLease lease) && !Memory.TryRent(rest.Length, out lease))
            {
                return false;
            }

            _kept.Set(lease);
        }

        if (_isInSlab || _at > 0)
        {
            rest.CopyTo(_kept.Lease.Span);
            Volatile.Write(ref _keptLength, rest.Length);
            NoteGrowth();
        }

        Begin([], 0, isSlab: false);
        return true;
    }

    /// <summary>Releases the kept bytes.</summary>
    public void Release()
    {
        if (_retry is not null)
        {
            transport.Reactor.Disarm(_retry);
        }

        _trickles = false;
        NeedsTurn = false;
        _kept.Return();
        Volatile.Write(ref _keptLength, 0);
        Begin([], 0, isSlab: false);
    }

    private void Begin(byte[] bytes, int length, bool isSlab)
    {
        _bytes = bytes;
        _isInSlab = isSlab;
        _at = 0;
        _end = length;
    }

    /// <summary>A peer that has sent large requests before gets room for the next, which saves copies.</summary>
    private bool TryRentAhead(ReadOnlySpan<byte> rest, out BufferLease lease)
    {
        long announced = rest.Length < sizeof(int) ? 0 : (long)BinaryPrimitives.ReadInt32BigEndian(rest) + sizeof(int);
        int bytes = (int)Math.Min(announced, _largestFrameBytes);
        lease = default;
        return bytes > rest.Length && Memory.TryRentAhead(bytes, out lease);
    }

    /// <summary>
    /// The total length of the current frame if its bytes are received into its own buffer, otherwise null. This is
    /// done if the frame is large, and also if it arrives in very small parts: copying it back and forth each time
    /// would take quadratic time.
    /// </summary>
    private int? BytesToGather()
    {
        if (_keptLength < sizeof(int))
        {
            return null;
        }

        int size = BinaryPrimitives.ReadInt32BigEndian(_kept.Lease.Span);
        bool isLarge = size >= LargeBytesMin && size >= _keptLength - sizeof(int);
        return _trickles || isLarge ? size + sizeof(int) : null;
    }

    private bool Gather(int total)
    {
        _kept.CopyMore();
        for (int taken = 0; _keptLength < total && taken < LargeBytesPerTurn;)
        {
            BufferLease buffer = _kept.Lease;
            if (_keptLength == buffer.Length)
            {
                if (_kept.IsCopying)
                {
                    // In the next turn.
                    return true;
                }

                if (!Memory.TryRentMore((int)Math.Min(total, 2L * _keptLength), out BufferLease larger))
                {
                    WaitForMemory();
                    return true;
                }

                _kept.MoveTo(larger, _keptLength);
                buffer = larger;
            }

            int free = Math.Min(Math.Min(buffer.Length, total) - _keptLength, LargeBytesPerTurn - taken);
            IoResult received = transport.Receive(buffer.Span.Slice(_keptLength, free));
            if (received.Status != IoStatus.Done)
            {
                return received.Status != IoStatus.Closed;
            }

            taken += received.Count;
            Volatile.Write(ref _keptLength, _keptLength + received.Count);
            if (_keptLength - _grownLength >= PartialRequests.GrowthBytesMin)
            {
                NoteGrowth();
            }
        }

        NeedsTurn = _keptLength == total && _kept.IsCopying;
        if (_keptLength == total && !NeedsTurn)
        {
            Resume();
        }

        return true;
    }

    private void NoteGrowth()
    {
        _grownLength = _keptLength;
        Volatile.Write(ref _grewAt, transport.Reactor.Now.Ticks);
    }

    /// <summary>Stops reading until others have released memory; meanwhile the kernel buffers what arrives.</summary>
    private void WaitForMemory()
    {
        Memory.MakeRoom(transport.Reactor.Now);
        transport.NotifyWhenReadable(false);
        _retry ??= new RetryTimer(transport);
        transport.Reactor.Arm(_retry, PartialRequests.RetryInterval);
    }

    private sealed class RetryTimer(IConnection transport) : TimerItem
    {
        public override void Fire() => transport.NotifyWhenReadable(true);
    }
}
