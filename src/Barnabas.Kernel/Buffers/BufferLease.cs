using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// A rented buffer. It has one owner, which returns it exactly once with <see cref="Return"/>; copying the struct
/// passes the ownership on. A second return, or use after the return, breaks an <see cref="Invariant"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct BufferLease
{
    private readonly BufferSlab? _slab;
    private readonly uint _generation;

    internal BufferLease(BufferSlab slab, uint generation)
    {
        _slab = slab;
        _generation = generation;
    }

    /// <summary>The default value leases nothing; returning it does nothing.</summary>
    public bool IsEmpty => _slab is null;

    /// <summary>Bytes in the buffer: at least the requested size.</summary>
    public int Length => _slab?.Bytes.Length ?? 0;

    /// <summary>
    /// The bytes. Their address does not change while they are leased (the array is on the pinned object heap). They
    /// are not cleared: they hold what the previous user left.
    /// </summary>
    public Span<byte> Span => Array;

    public Memory<byte> Memory => Array;

    /// <summary>
    /// The array itself, for slices that must be comparable or stored in a field. Must not be kept longer than the
    /// lease.
    /// </summary>
    public byte[] Array
    {
        get
        {
            if (_slab is null)
            {
                return [];
            }

            Invariant.That(_slab.Generation == _generation, "a buffer is used only while it is leased");
            return _slab.Bytes;
        }
    }

    public void Return()
    {
        if (_slab is not null)
        {
            Invariant.That(_slab.TryEndLease(_generation), "a buffer is returned once");
            _slab.Owner.TakeBack(_slab);
        }
    }
}
