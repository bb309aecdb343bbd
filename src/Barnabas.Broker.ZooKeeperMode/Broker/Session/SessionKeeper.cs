using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Keeps the session of a group coordinator that must not be replaced, while a disk blocks the reactor of its ZooKeeper
/// client. Such a broker cannot act as the controller, so it gives that role up when its session would have expired.
/// </summary>
/// <param name="mailbox">Owns the state, and never blocks on a disk.</param>
internal sealed class SessionKeeper(ZooKeeperClient client, NodeSeams seams, IMailbox mailbox, IBrokerEvents events)
    : TimerItem
{
    /// <summary>Counted in checks, not in time, so that a pause of the process is not blamed on a reactor.</summary>
    private const int ChecksPerTimeout = 12;

    private const int ChecksUntilKept = 2;

    /// <summary>By reactor, the checks since its probe was posted; 0 if that has returned.</summary>
    private readonly int[] _missed = new int[seams.Network.Reactors.Count];

    private ZooKeeperClient? _spare;
    private ZooKeeperSessionKey? _kept;
    private bool _isSuspended;
    private bool _isResigning;
    private volatile bool _isStopped;

    /// <summary>See <see cref="ClusterBrokers.MustStay"/>.</summary>
    public required Func<bool> MustStay { get; init; }

    /// <summary>Called with true while this broker must not be the controller.</summary>
    public required Action<bool> SuspendController { get; init; }

    /// <summary>From any thread.</summary>
    public void Start() => mailbox.Post(new ActionItem(Fire));

    /// <summary>From any thread.</summary>
    public void Stop()
    {
        _isStopped = true;
        mailbox.Post(new ActionItem(() => Keep(null)));
    }

    public override void Fire()
    {
        if (_isStopped)
        {
            return;
        }

        mailbox.Arm(this, client.Options.SessionTimeout / ChecksPerTimeout);
        bool mustStay = MustStay();
        for (int reactor = 0; reactor < _missed.Length; reactor++)
        {
            Probe(reactor, mustStay);
        }

        Keep(mustStay && _missed[0] > ChecksUntilKept ? client.State.Session : null);
        if (_isSuspended != (_missed.Max() > ChecksPerTimeout))
        {
            _isSuspended = !_isSuspended;
            SuspendController(_isSuspended);
        }

        ZooKeeperClient working = _kept is null ? client : _spare!;
        if (_isSuspended && !_isResigning && working.State is { IsConnected: true } state)
        {
            Resign(working.On(mailbox, state.SessionId), state.SessionId);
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
            seams.Network.Reactors[reactor].Post(
                new ActionItem(() => mailbox.Post(new ActionItem(() => _missed[reactor] = 0))));
        }
    }

    private void Keep(ZooKeeperSessionKey? session)
    {
        if (session?.Id == _kept?.Id)
        {
            return;
        }

        if (_kept is not null)
        {
            _spare!.Release();
            client.Reconnect();
        }

        // A call of the other client may never return.
        (_kept, _isResigning) = (session, false);
        if (session is not null)
        {
            events.ClusterImpaired("A network thread is blocked, perhaps by a disk. This broker keeps its ZooKeeper "
                + "session, since it coordinates groups whose next coordinator may be Apache Kafka or an earlier "
                + "release. If it does not recover, stop it, and check for offsets of topics that were deleted "
                + "meanwhile");
            _spare ??= new ZooKeeperClient(client.Options, seams, seams.Network.SpareReactor);
            _spare.Borrow(session);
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
