using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>The waiters of one partition. From any thread; costs one volatile read if there are none.</summary>
internal sealed class WaiterList(Partition owner)
{
    private readonly Lock _lock = new();
    private PartitionWaiter? _first;
    private volatile int _count;

    public int Count => _count;

    public void Add(PartitionWaiter waiter)
    {
        Invariant.That(waiter.WaitsOn is null);
        lock (_lock)
        {
            waiter.WaitsOn = owner;
            waiter.Previous = null;
            waiter.Next = _first;
            if (_first is not null)
            {
                _first.Previous = waiter;
            }

            _first = waiter;
            _count++;
        }
    }

    public void Remove(PartitionWaiter waiter)
    {
        lock (_lock)
        {
            if (ReferenceEquals(waiter.WaitsOn, owner))
            {
                Unlink(waiter);
            }
        }
    }

    /// <summary>After a full fence.</summary>
    public void Notify()
    {
        if (_count == 0)
        {
            return;
        }

        lock (_lock)
        {
            PartitionWaiter? next = _first;
            while (next is { } waiter)
            {
                next = waiter.Next;
                waiter.OnProgress();
                if (waiter.WaitsOnce)
                {
                    Unlink(waiter);
                }
            }
        }
    }

    private void Unlink(PartitionWaiter waiter)
    {
        if (waiter.Previous is { } previous)
        {
            previous.Next = waiter.Next;
        }
        else
        {
            _first = waiter.Next;
        }

        if (waiter.Next is { } next)
        {
            next.Previous = waiter.Previous;
        }

        waiter.Next = null;
        waiter.Previous = null;
        waiter.WaitsOn = null;
        _count--;
    }
}
