using System.ComponentModel;
using System.Numerics;

namespace Barnabas.Kernel;

/// <summary>
/// Buffers for socket and disk I/O: pinned arrays in sizes of powers of two from 4 KiB. They are reused and their total
/// size is bounded, so that a peer can make the process refuse work but not use more memory. Renting and returning do
/// not allocate once buffers of that size exist. Thread-safe.
/// </summary>
/// <remarks>
/// Invariants: <c>IdleBytes &lt;= IdleBytesMax</c>; <c>RentedBytes + IdleBytes &lt;= LimitBytes</c>.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BufferPool
{
    /// <summary>The smallest buffer.</summary>
    public const int BufferBytesMin = 1 << MinShift;

    // One page. Smaller buffers would save no physical memory.
    private const int MinShift = 12;

    private readonly Lock _gate = new();
    private readonly BufferPoolOptions _options;
    private readonly IdleBuffers _idle;
    private readonly HashSet<BufferSlab>? _leased;
    private long _idleBytes;

    // The size of all buffers, rented or idle. It does not change in the steady state.
    private long _totalBytes;

    public BufferPool(BufferPoolOptions? options = null)
    {
        _options = options ?? new BufferPoolOptions();
        int largest = _options.BufferBytesMax;
        Invariant.That(largest >= BufferBytesMin && (BitOperations.IsPow2(largest) || largest == Array.MaxLength));
        _idle = new IdleBuffers(SizeClassOf(_options.BufferBytesMax) + 1);
        _leased = _options.TrackLeases ? [] : null;
    }

    public BufferPoolOptions Options => _options;

    /// <summary>Bytes that are rented now.</summary>
    public long RentedBytes => Math.Max(0, Volatile.Read(ref _totalBytes) - IdleBytes);

    /// <summary>Bytes kept for reuse.</summary>
    public long IdleBytes => Volatile.Read(ref _idleBytes);

    /// <summary>
    /// Rents a buffer of at least <paramref name="bytes"/> bytes. Returns false if that would exceed a limit: the
    /// caller then slows down or refuses the request; this method never waits. <paramref name="origin"/> names the user
    /// in <see cref="Outstanding"/>; pass a constant.
    /// </summary>
    public bool TryRent(int bytes, string origin, out BufferLease lease)
    {
        lease = default;
        if (bytes < 0 || bytes > _options.BufferBytesMax)
        {
            return false;
        }

        int sizeClass = SizeClassOf(bytes);
        BufferSlab? slab = TakeIdle(sizeClass);
        if (slab is null && !TryReserve(SizeOf(sizeClass)))
        {
            return false;
        }

        slab ??= Allocate(sizeClass);
        slab.Origin = origin;
        Track(slab, leased: true);
        lease = new BufferLease(slab, slab.BeginLease());
        return true;
    }

    /// <summary>
    /// The rented buffers, one line each (origin and size), in no particular order. Empty unless leases are tracked.
    /// </summary>
    public IReadOnlyList<string> Outstanding()
    {
        lock (_gate)
        {
            return _leased is null ? [] : [.. _leased.Select(slab => $"{slab.Origin} ({slab.Bytes.Length} bytes)")];
        }
    }

    internal void TakeBack(BufferSlab slab)
    {
        long size = slab.Bytes.Length;
        Track(slab, leased: false);
        slab.Origin = null;
        if (TryAdd(ref _idleBytes, size, _options.IdleBytesMax))
        {
            _idle.Add(slab);
        }
        else
        {
            Interlocked.Add(ref _totalBytes, -size);
        }
    }

    private static int SizeClassOf(int bytes) =>
        bytes <= BufferBytesMin ? 0 : BitOperations.Log2((uint)bytes - 1) + 1 - MinShift;

    private static long SizeOf(int sizeClass) => Math.Min(1L << (sizeClass + MinShift), Array.MaxLength);

    private static bool TryAdd(ref long sum, long size, long limit)
    {
        for (long seen = Volatile.Read(ref sum); seen <= limit - size; seen = Volatile.Read(ref sum))
        {
            if (Interlocked.CompareExchange(ref sum, seen + size, seen) == seen)
            {
                return true;
            }
        }

        return false;
    }

    private BufferSlab? TakeIdle(int sizeClass)
    {
        BufferSlab? slab = _idle.Take(sizeClass);
        if (slab is not null)
        {
            Interlocked.Add(ref _idleBytes, -slab.Bytes.Length);
        }

        return slab;
    }

    // Frees idle buffers to make room for one that is needed now, the largest first.
    private bool TryReserve(long size)
    {
        lock (_gate)
        {
            for (int victim = _idle.SizeClasses - 1; !TryAdd(ref _totalBytes, size, _options.LimitBytes);)
            {
                if (RentedBytes > _options.LimitBytes - size)
                {
                    return false;
                }

                if (TakeIdle(victim) is { } freed)
                {
                    Interlocked.Add(ref _totalBytes, -freed.Bytes.Length);
                }
                else if (--victim < 0)
                {
                    // Other threads are just taking or returning the buffers that count as idle.
                    return false;
                }
            }

            return true;
        }
    }

    private BufferSlab Allocate(int sizeClass)
    {
        try
        {
            return new BufferSlab(
                this, GC.AllocateUninitializedArray<byte>((int)SizeOf(sizeClass), pinned: true), sizeClass);
        }
        catch (OutOfMemoryException)
        {
            Interlocked.Add(ref _totalBytes, -SizeOf(sizeClass));
            throw;
        }
    }

    private void Track(BufferSlab slab, bool leased)
    {
        if (_leased is null)
        {
            return;
        }

        lock (_gate)
        {
            bool changed = leased ? _leased.Add(slab) : _leased.Remove(slab);
            Invariant.That(changed);
        }
    }
}
