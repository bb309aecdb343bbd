using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>What other threads see of the session. Changed on the reactor.</summary>
internal sealed class PublishedState
{
    private readonly List<(IMailbox Mailbox, Action<ZooKeeperState> Changed)> _subscribers = [];
    private volatile ZooKeeperState _state = new(ZooKeeperStatus.Connecting);
    private long _confirmedUntil;

    public ZooKeeperState State => _state;

    public MonotonicTime ConfirmedUntil
    {
        get => new(Volatile.Read(ref _confirmedUntil));
        set => Volatile.Write(ref _confirmedUntil, value.Ticks);
    }

    public void Subscribe(IMailbox mailbox, Action<ZooKeeperState> changed)
    {
        _subscribers.Add((mailbox, changed));
        Post(mailbox, changed, _state);
    }

    public void Set(ZooKeeperState state)
    {
        if (state != _state)
        {
            _state = state;
            _subscribers.ForEach(subscriber => Post(subscriber.Mailbox, subscriber.Changed, state));
        }
    }

    private static void Post(IMailbox mailbox, Action<ZooKeeperState> changed, ZooKeeperState state) =>
        mailbox.Post(new ActionItem(() => changed(state)));
}
