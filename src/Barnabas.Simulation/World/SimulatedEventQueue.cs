namespace Barnabas.Simulation;

/// <summary>
/// The future events in a binary heap, from which any of them can be removed. Nearly every turn of a mailbox cancels
/// an event for its timers, and those would be most of a heap that kept them.
/// </summary>
internal sealed class SimulatedEventQueue
{
    // In a struct, so that a store needs no check for array covariance.
    private Entry[] _heap = new Entry[64];
    private int _count;

    /// <summary>The earliest event; null if there is none.</summary>
    public SimulatedEvent? First => _count == 0 ? null : _heap[0].Event;

    public void Add(SimulatedEvent added)
    {
        if (_count == _heap.Length)
        {
            Array.Resize(ref _heap, 2 * _count);
        }

        Put(added, Rise(added, _count++));
    }

    /// <summary>Has no effect if the event is not in the queue.</summary>
    public void Remove(SimulatedEvent removed)
    {
        int index = removed.Index;
        if (index < 0)
        {
            return;
        }

        removed.Index = -1;
        SimulatedEvent last = _heap[--_count].Event;
        _heap[_count] = default;
        if (last != removed)
        {
            Put(last, Sink(last, Rise(last, index)));
        }
    }

    /// <summary>Moves a free place towards the root until the event fits there.</summary>
    private int Rise(SimulatedEvent moving, int free)
    {
        while (free > 0 && moving.IsBefore(_heap[(free - 1) / 2].Event))
        {
            Put(_heap[(free - 1) / 2].Event, free);
            free = (free - 1) / 2;
        }

        return free;
    }

    private int Sink(SimulatedEvent moving, int free)
    {
        for (int child = (2 * free) + 1; child < _count; child = (2 * free) + 1)
        {
            child += child + 1 < _count && _heap[child + 1].Event.IsBefore(_heap[child].Event) ? 1 : 0;
            if (!_heap[child].Event.IsBefore(moving))
            {
                break;
            }

            Put(_heap[child].Event, free);
            free = child;
        }

        return free;
    }

    private void Put(SimulatedEvent placed, int index)
    {
        _heap[index] = new Entry(placed);
        placed.Index = index;
    }

    private readonly record struct Entry(SimulatedEvent Event);
}
