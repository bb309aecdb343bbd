using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// The queue of a mailbox with one thread: any thread posts, one thread drains. First in, first out.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkQueue
{
    // A stack of posted items, newest first. Pushing is one compare-and-swap; draining takes the whole stack with one
    // exchange and reverses it. There is no pop and therefore no ABA problem.
    private WorkItem? _newest;

    // Items that were taken from the stack and have not run yet, oldest first. Empty between two calls, unless an item
    // threw: the rest of its batch must not be lost.
    private WorkItem? _taken;

    /// <summary>True if <see cref="Drain"/> would run nothing. Exact only on the draining thread.</summary>
    public bool IsEmpty => _taken is null && Volatile.Read(ref _newest) is null;

    /// <summary>
    /// Adds an item unless it is queued already. True if the queue was empty: the draining thread may be asleep and the
    /// caller must wake it. If the queue was not empty, somebody else has already done so.
    /// </summary>
    public bool Post(WorkItem item)
    {
        if (!item.TryMarkPosted())
        {
            return false;
        }

        WorkItem? newest = Volatile.Read(ref _newest);
        while (true)
        {
            item.Next = newest;
            WorkItem? seen = Interlocked.CompareExchange(ref _newest, item, newest);
            if (ReferenceEquals(seen, newest))
            {
                return newest is null;
            }

            newest = seen;
        }
    }

    /// <summary>
    /// Runs the items that were posted before the call, oldest first. Items posted meanwhile are left for the next
    /// call, so that an item that posts itself cannot starve sockets and timers. Returns how many items ran. If an item
    /// throws, the exception is propagated and the next call continues with the items after it.
    /// </summary>
    public int Drain()
    {
        if (_taken is null)
        {
            _taken = TakeInPostingOrder();
        }

        int ran = 0;
        while (_taken is { } item)
        {
            _taken = item.Next;
            item.Next = null;
            item.MarkTaken();
            ran++;
            item.Run();
        }

        return ran;
    }

    private WorkItem? TakeInPostingOrder()
    {
        WorkItem? newest = Interlocked.Exchange(ref _newest, null);
        WorkItem? oldest = null;
        while (newest is not null)
        {
            WorkItem? next = newest.Next;
            newest.Next = oldest;
            oldest = newest;
            newest = next;
        }

        return oldest;
    }
}
