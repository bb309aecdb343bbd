using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Sets <see cref="BrokerStandings.MayBeReplaced"/> when a disk may have cost the broker its session, by a stall or by
/// blocking the reactor that accepts the controller's connections. That lasts until the broker is confirmed again.
/// </summary>
/// <param name="mailbox">That of <paramref name="unwritable"/>. Owns the state, and never blocks on a disk.</param>
internal sealed class LeadershipDoubt(
    BrokerStandings standings, UnwritableDirectories unwritable, IReactor reactor, IMailbox mailbox) : TimerItem
{
    private const int ChecksUntilBlocked = 2;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private MonotonicTime _confirmedUntil;
    private int _missedChecks;
    private bool _wasRenewed;
    private volatile bool _isStopped;

    /// <summary>From any thread.</summary>
    public void Start()
    {
        unwritable.Changed += () =>
        {
            if (unwritable.YieldsToStall)
            {
                Begin();
            }
        };
        mailbox.Post(new ActionItem(Fire));
    }

    /// <summary>From any thread.</summary>
    public void Stop() => _isStopped = true;

    public override void Fire()
    {
        if (_isStopped)
        {
            return;
        }

        mailbox.Arm(this, Interval);
        if (_missedChecks++ == 0)
        {
            reactor.Post(new ActionItem(() => mailbox.Post(new ActionItem(() => _missedChecks = 0))));
        }

        bool isUnconfirmed = _missedChecks > ChecksUntilBlocked && standings.ConfirmedUntil <= mailbox.Now + Interval;
        if (isUnconfirmed || unwritable.YieldsToStall)
        {
            Begin();
        }
        else if (standings.MayBeReplaced)
        {
            // One check later, because a quorum's LeaderAndIsr may follow its confirmation.
            standings.MayBeReplaced = !_wasRenewed;
            _wasRenewed = standings.ConfirmedUntil > _confirmedUntil && standings.ConfirmedUntil > mailbox.Now;
        }
    }

    private void Begin() =>
        (standings.MayBeReplaced, _confirmedUntil, _wasRenewed) = (true, standings.ConfirmedUntil, false);
}
