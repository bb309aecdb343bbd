namespace Barnabas.Kernel;

/// <summary>
/// The idle buffers of a pool, by size class. They are kept in stripes with a lock each, and a thread looks in its own
/// stripe first, so that reactors do not wait for each other. Thread-safe.
/// </summary>
internal sealed class IdleBuffers(int sizeClasses)
{
    private const int StripeCount = 32;

    private readonly Stripe?[] _stripes = new Stripe?[StripeCount];

    public int SizeClasses => sizeClasses;

    private static int OwnStripe => Environment.CurrentManagedThreadId % StripeCount;

    /// <summary>Null if no stripe has a buffer of this size.</summary>
    public BufferSlab? Take(int sizeClass)
    {
        int own = OwnStripe;
        for (int i = 0; i < StripeCount; i++)
        {
            if (Volatile.Read(ref _stripes[(own + i) % StripeCount])?.Take(sizeClass) is { } slab)
            {
                return slab;
            }
        }

        return null;
    }

    public void Add(BufferSlab slab)
    {
        ref Stripe? own = ref _stripes[OwnStripe];
        if (Volatile.Read(ref own) is null)
        {
            Interlocked.CompareExchange(ref own, new Stripe(sizeClasses), null);
        }

        own!.Add(slab);
    }

    private sealed class Stripe(int sizeClasses)
    {
        private readonly Lock _gate = new();
        private readonly BufferSlab?[] _first = new BufferSlab?[sizeClasses];

        public BufferSlab? Take(int sizeClass)
        {
            if (Volatile.Read(ref _first[sizeClass]) is null)
            {
                return null;
            }

            lock (_gate)
            {
                BufferSlab? slab = _first[sizeClass];
                _first[sizeClass] = slab?.NextIdle;
                slab?.NextIdle = null;
                return slab;
            }
        }

        public void Add(BufferSlab slab)
        {
            lock (_gate)
            {
                slab.NextIdle = _first[slab.SizeClass];
                _first[slab.SizeClass] = slab;
            }
        }
    }
}
