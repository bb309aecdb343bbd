using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// The queue of a mailbox with several threads. Threads take the oldest item first and run concurrently, so items may
/// finish in any order. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SharedWorkQueue
{
    private readonly Lock _gate = new();
    private WorkItem? _oldest;
    private WorkItem? _newest;

    /// <summary>Adds an item; false if it is queued already and no thread needs to be woken.</summary>
    public bool Post(WorkItem item)
    {
        if (!item.TryMarkPosted())
        {
            return false;
        }

        lock (_gate)
        {
            item.Next = null;
            if (_newest is null)
            {
                _oldest = item;
            }
            else
            {
                _newest.Next = item;
            }

            _newest = item;
        }

        return true;
    }

    /// <summary>Runs the oldest item; false if the queue is empty.</summary>
    public bool RunOne()
    {
        WorkItem? item;
        lock (_gate)
        {
            item = _oldest;
            if (item is null)
            {
                return false;
            }

            _oldest = item.Next;
            if (_oldest is null)
            {
                _newest = null;
            }

            item.Next = null;
        }

        item.MarkTaken();
        item.Run();
        return true;
    }
}
