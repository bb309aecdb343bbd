namespace Barnabas.Broker;

/// <summary>
/// The fetches that wait for a share partition, oldest first. Only the first is woken, because it usually takes all new
/// records; when it leaves, it has the next one woken if there are more. From any thread; takes no other lock.
/// </summary>
internal sealed class ShareWaiters
{
    private readonly Lock _lock = new();
    private readonly LinkedList<IShareRequest> _waiting = new();

    public void Add(LinkedListNode<IShareRequest> waiter)
    {
        lock (_lock)
        {
            _waiting.AddLast(waiter);
        }
    }

    public void Remove(LinkedListNode<IShareRequest> waiter)
    {
        lock (_lock)
        {
            _waiting.Remove(waiter);
        }
    }

    /// <param name="declined">A waiter for which there are too few records; null for the first.</param>
    public void WakeNext(LinkedListNode<IShareRequest>? declined = null)
    {
        IShareRequest? next;
        lock (_lock)
        {
            next = (declined is null ? _waiting.First : declined.Next)?.Value;
        }

        next?.Wake();
    }

    public void WakeAll()
    {
        IShareRequest[] all;
        lock (_lock)
        {
            all = [.. _waiting];
        }

        Array.ForEach(all, static waiter => waiter.Wake());
    }
}
