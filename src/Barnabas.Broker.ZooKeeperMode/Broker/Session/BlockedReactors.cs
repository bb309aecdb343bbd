using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Gives up what a broker cannot do while a disk blocks its reactors; its ZooKeeper client runs on the spare one. After
/// a session timeout without its first reactor it ends its session. A group coordinator that must not be replaced
/// keeps that, and gives up only the role of controller.
/// </summary>
/// <param name="mailbox">Owns the state, and never blocks on a disk.</param>
internal sealed class BlockedReactors(
    ZooKeeperClient client, IReadOnlyList<IReactor> reactors, IMailbox mailbox, IBrokerEvents events) : TimerItem
{
    /// <summary>Counted in checks, not in time, so that a pause of the process is not blamed on a reactor.</summary>
    private const int ChecksPerTimeout = 12;

    private const int ChecksUntilLogged = 2;
    private const string Blocked = "A network thread is blocked, perhaps by a disk. ";

    /// <summary>By reactor, the checks since its probe was posted; 0 if that has returned.</summary>
    private readonly int[] _missed = new int[reactors.Count];

    private SessionState _session;

    /// <summary>The broker may rely on its session until then, and on no more without its first reactor.</summary>
    private MonotonicTime _confirmedUntil;
    private bool _isSuspended;
    private bool _isResigning;
    private volatile bool _isStopped;

    private enum SessionState
    {
        Undecided,
        Kept,
        Ended,
    }

    /// <summary>From any thread.</summary>
    public bool IsFirstBlocked => Volatile.Read(ref _missed[0]) > 1;

    /// <summary>See <see cref="ClusterBrokers.MustStay"/>.</summary>
    public required Func<bool> MustStay { get; init; }

    /// <summary>Called with true while this broker must not be the controller.</summary>
    public required Action<bool> SuspendController { get; init; }

    /// <summary>From any thread.</summary>
    public void Start() => mailbox.Post(new ActionItem(Fire));

    /// <summary>From any thread.</summary>
    public void Stop() => _isStopped = true;

    public override void Fire()
    {
        if (_isStopped)
        {
            return;
        }

        mailbox.Arm(this, client.Options.SessionTimeout / ChecksPerTimeout);
        if (_missed[0] == 0)
        {
            (_session, _confirmedUntil) = (SessionState.Undecided, client.ConfirmedUntil);
        }

        bool mustStay = MustStay();
        for (int reactor = 0; reactor < _missed.Length; reactor++)
        {
            Probe(reactor, isNeeded: mustStay || reactor == 0);
        }

        DecideOnSession(mustStay);
        if (_isSuspended != (_missed.Max() > ChecksPerTimeout))
        {
            _isSuspended = !_isSuspended;
            SuspendController(_isSuspended);
        }

        if (_isSuspended && !_isResigning && client.State is { IsConnected: true } state)
        {
            Resign(client.On(mailbox, state.SessionId), state.SessionId);
        }
    }

    private void Probe(int reactor, bool isNeeded)
    {
        if (_missed[reactor] > 0)
        {
            _missed[reactor]++;
        }
        else if (isNeeded)
        {
            _missed[reactor] = 1;
            reactors[reactor].Post(new ActionItem(() => mailbox.Post(new ActionItem(() => _missed[reactor] = 0))));
        }
    }

    private void DecideOnSession(bool mustStay)
    {
        if (mustStay && _session == SessionState.Undecided && _missed[0] > ChecksUntilLogged)
        {
            _session = SessionState.Kept;
            events.ClusterImpaired(Blocked + "This broker keeps its ZooKeeper session, since it coordinates groups "
                + "whose next coordinator may be Apache Kafka or an earlier release. If it does not recover, stop it, "
                + "and check for offsets of topics that were deleted meanwhile");
        }
        else if (!mustStay
            && _session != SessionState.Ended
            && _missed[0] > ChecksPerTimeout
            && mailbox.Now >= _confirmedUntil)
        {
            _session = SessionState.Ended;
            events.ClusterImpaired(
                Blocked + "This broker ends its ZooKeeper session, and registers again when the thread runs");
            client.Renew();
        }
    }

    /// <summary>The epoch is read first, so that the deletion fails after a later election.</summary>
    private void Resign(IZooKeeper tree, long session)
    {
        _isResigning = true;
        tree.GetData(ZnodePaths.ControllerEpoch, epoch => tree.GetData(ZnodePaths.Controller, holder =>
        {
            _isResigning = false;
            if (epoch.IsOk && holder.IsOk && Znode.Of(holder.Path, holder).EphemeralOwner == session)
            {
                tree.Multi(
                    [
                        ZnodeOperation.Check(ZnodePaths.ControllerEpoch, Znode.Of(epoch.Path, epoch).Version),
                        ZnodeOperation.Delete(ZnodePaths.Controller, ZnodeStat.AnyVersion),
                    ],
                    static _ => { });
            }
        }));
    }
}
