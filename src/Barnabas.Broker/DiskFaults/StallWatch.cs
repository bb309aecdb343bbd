using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Notices that a disk keeps the broker from following the metadata: the metadata log has no room for committed
/// records, or a hanging disk blocks a reactor or a thread that fetches or applies them. The broker's leaders and
/// topics may then be outdated (I-55). A missing controller is no stall. The state belongs to
/// <paramref name="mailbox"/>.
/// </summary>
internal sealed class StallWatch(IMetadataSource source, IReadOnlyList<IReactor> reactors, IMailbox mailbox) : TimerItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a stall outlasts its cause if the broker cannot catch up, for lack of a controller.</summary>
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(5);

    private MonotonicTime _followedAt;
    private MonotonicTime _blockedAt;
    private bool _isProbing;
    private volatile bool _isStalled;
    private volatile bool _isStopped;

    /// <summary>From any thread.</summary>
    public bool IsStalled => _isStalled;

    /// <summary>False while the disks give no reason to look.</summary>
    public required Func<bool> IsPossible { get; init; }

    public required Action Changed { get; init; }

    public bool WatchesOnlyReactors { get; init; }

    /// <summary>Whether the source has all that is committed; null if it cannot tell. From any thread.</summary>
    public bool? IsCaughtUp(MonotonicTime now) => source.CaughtUpAt is { } at ? now - at <= Timeout : null;

    /// <summary><see cref="IsPossible"/> may have changed. From any thread.</summary>
    public void Check() => mailbox.Post(new ActionItem(() =>
    {
        if (!IsArmed)
        {
            _followedAt = mailbox.Now;
            Fire();
        }
    }));

    /// <summary>From any thread.</summary>
    public void Stop() => _isStopped = true;

    public override void Fire()
    {
        if (_isStopped || (!_isStalled && !IsPossible()))
        {
            return;
        }

        mailbox.Arm(this, Interval);
        if (mailbox.Now - _followedAt > Timeout)
        {
            _blockedAt = mailbox.Now;
            Set(isStalled: true);
        }

        if (!_isProbing)
        {
            _isProbing = true;
            Visit(0, mailbox.Now);
        }
    }

    /// <summary>Passes through each reactor, and then asks the source.</summary>
    private void Visit(int reactor, MonotonicTime sentAt)
    {
        if (reactor < reactors.Count)
        {
            reactors[reactor].Post(new ActionItem(() => Visit(reactor + 1, sentAt)));
        }
        else if (WatchesOnlyReactors)
        {
            mailbox.Post(new ActionItem(() => OnProbed(follows: true, sentAt)));
        }
        else
        {
            source.CheckFollowing(follows => mailbox.Post(new ActionItem(() => OnProbed(follows, sentAt))));
        }
    }

    private void OnProbed(bool follows, MonotonicTime sentAt)
    {
        _isProbing = false;
        if (follows && sentAt >= _followedAt)
        {
            _followedAt = sentAt;
            MonotonicTime now = mailbox.Now;
            bool isCatchingUp = IsCaughtUp(now) == false && now - _blockedAt < CatchUpTimeout;
            Set(isStalled: _isStalled && (now - sentAt > Timeout || isCatchingUp));
        }
    }

    private void Set(bool isStalled)
    {
        if (isStalled != _isStalled && !_isStopped)
        {
            _isStalled = isStalled;
            Changed();
        }
    }
}
