using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Runs for <c>/controller</c> during one session. It runs when the znode is gone, or when the process that holds it
/// has ended or is silent. Whatever happens, it reads the two znodes of the election and concludes from them, so a
/// write with an unknown outcome needs no special care. Only from the controller's mailbox.
/// </summary>
internal sealed class ControllerElection
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly ControllerContext _context;
    private readonly long _session;
    private readonly IZooKeeper _client;
    private readonly Action<WonElection?> _decided;
    private readonly ActionTimer _retry;
    private BrokerWatch? _holder;
    private (BrokerId Id, long Epoch)? _deposing;
    private (BrokerId Id, long Epoch)? _deposed;
    private (int Epoch, MonotonicTime Deadline) _silent;
    private bool _isChecking;
    private bool _hasNews;

    /// <param name="decided">Called with the seat that this node holds, or null; also if nothing has changed.</param>
    public ControllerElection(ControllerContext context, long session, Action<WonElection?> decided)
    {
        _context = context;
        _session = session;
        _client = context.Client.On(context.Mailbox, session);
        _decided = decided;
        _retry = new ActionTimer(Check);
    }

    /// <summary>Why no controller can be elected; null if one can.</summary>
    public string? Problem { get; private set; }

    public void Check()
    {
        _hasNews = _isChecking;
        if (_isChecking)
        {
            return;
        }

        // The epoch is read first: a write that checks its version then fails if /controller is of a later election.
        _isChecking = true;
        Read(ZnodePaths.ControllerEpoch, epoch => Read(ZnodePaths.Controller, holder => Decide(epoch, holder)));
    }

    /// <summary>Replaces the silent controller of this epoch, if ZooKeeper can be read before the deadline.</summary>
    public void Replace(int epoch, MonotonicTime deadline)
    {
        _silent = (epoch, deadline);
        Check();
    }

    public void Close()
    {
        _client.Dispose();
        _context.Mailbox.Disarm(_retry);
        ForgetHolder();
    }

    private void OnWatch(WatchEvent change) => Check();

    /// <summary>Reads and watches a znode, which is null if it does not exist.</summary>
    private void Read(string path, Action<Znode?> then)
    {
        _client.Exists(path, static _ => { }, OnWatch);
        Get(path, then);
    }

    private void Get(string path, Action<Znode?> then) => _client.GetData(path, found =>
    {
        if (found.IsOk || found.Error == ZooKeeperError.NoNode)
        {
            then(found.IsOk ? Znode.Of(path, found) : null);
        }
        else
        {
            OnFailed(found);
        }
    });

    private void Decide(Znode? epoch, Znode? holder)
    {
        Decoded<ControllerEpochZnode> number = ControllerEpochZnode.Decode(epoch?.Data);
        bool isOwn = holder?.EphemeralOwner == _session;
        if (isOwn && epoch?.Mzxid == holder!.Czxid && number.TryGet(out ControllerEpochZnode? won))
        {
            ForgetHolder();
            _deposed = _deposing ?? _deposed;
            _decided(new WonElection(won.Epoch, epoch.Version, _deposing));
            _deposing = null;
            Finish();
            return;
        }

        _decided(null);
        if (epoch is null)
        {
            Write(ZnodeOperation.Create(ZnodePaths.ControllerEpoch, new ControllerEpochZnode(0).Encode()));
        }
        else if (isOwn)
        {
            // Somebody has written the epoch, so every write of this controller would fail.
            Write(
                ZnodeOperation.Check(ZnodePaths.ControllerEpoch, epoch.Version),
                ZnodeOperation.Delete(ZnodePaths.Controller, ZnodeStat.AnyVersion));
        }
        else if (!number.TryGet(out ControllerEpochZnode? last))
        {
            Finish($"{number.Problem}. Set it to a number above the last controller epoch in the brokers' logs");
        }
        else if (IsOlderThanQuorum(last, holder))
        {
            ForgetHolder();
            Finish($"ZooKeeper has the controller epoch {last.Epoch}, but the KRaft quorum had "
                + $"{_context.LastQuorumEpoch()}, so it seems to be from a backup. Start the controllers, which "
                + $"overwrite it. To give up their metadata instead, stop all brokers, remove {MigrationRules.Flag}, "
                + "and follow steps 2 to 6 of 'Restore the ensemble' in the manual");
        }
        else if (holder is null)
        {
            _deposing = null;
            _context.FirstReactor.Post(
                new ActionItem(() => _context.Mailbox.Post(new ActionItem(() => RunForVacancy(epoch, last)))));
        }
        else
        {
            Follow(holder, last.Epoch, () => Write(
                [ZnodeOperation.Delete(ZnodePaths.Controller, ZnodeStat.AnyVersion), .. Candidacy(last, epoch)]));
        }
    }

    /// <summary>A controller of such a tree would end the migration with outdated metadata (I-88).</summary>
    private bool IsOlderThanQuorum(ControllerEpochZnode last, Znode? holder) =>
        _context.IsMigrating
        && last.Epoch < _context.LastQuorumEpoch()
        && (holder is null || ControllerZnode.Decode(holder.Data).Value is { IsKRaft: false });

    /// <summary>
    /// If <c>/controller</c> was taken from a quorum by hand, the requests below <c>/admin</c> are those that it would
    /// have removed. This is done before the election, after which they could not be distinguished from new ones.
    /// </summary>
    private void RunForVacancy(Znode epoch, ControllerEpochZnode last) =>
        Get(ZnodePaths.Migration, migration => Get(ZnodePaths.MigrationCopy, copy =>
        {
            // Apache Kafka's quorum writes no copy.
            if (ControllerHandover.IsAbandoned(migration, epoch)
                || ControllerHandover.IsAbandoned(copy, epoch)
                || (migration is null && last.Epoch == _context.LastQuorumEpoch()))
            {
                RemoveRequests(epoch, () => ReadAbandonedTree(epoch, last));
            }
            else
            {
                Write(Candidacy(last, epoch));
            }
        }));

    private void ReadAbandonedTree(Znode epoch, ControllerEpochZnode last) =>
        TreeReader.Read(_client, TreeParts.Brokers | TreeParts.Topics, (tree, first) =>
            TreeReader.ReadSubtrees(_client, [ZnodePaths.ClusterId, ZnodePaths.Extensions], tree, second =>
            {
                if ((first ?? second) is { } problem)
                {
                    Finish(problem.ToString());
                    _context.Mailbox.Arm(_retry, RetryInterval);
                }
                else
                {
                    // The states get the epoch of the next controller.
                    tree.Put(epoch with { Data = Next(last).Encode() });
                    ResetStates(tree, Candidacy(last, epoch));
                }
            }));

    /// <summary>The candidacy is part of the last multi, so that it fences a quorum which still runs.</summary>
    private void ResetStates(ZnodeTree tree, ZnodeOperation[] candidacy)
    {
        TreeContents contents = TreeContents.Of(tree, new PasswordEncoder(new(), _context.Tree.Entropy));
        bool isInDoubt = AbandonedStates.AreInDoubt(tree, contents);
        List<List<ZnodeOperation>> multis = AbandonedStates.Reset(tree, contents);
        if (multis.Count == 0)
        {
            Write(candidacy);
            return;
        }

        if (isInDoubt)
        {
            _context.Tree.Warn("/controller was taken from a KRaft quorum, whose last changes ZooKeeper may lack. A "
                + "partition gets a leader when all its replicas run in ZooKeeper mode and have reported their logs");
        }

        // The candidacy replaces the check of the epoch, with which each multi begins.
        Write(multis.Count == 1 ? [.. candidacy, .. multis[0].Skip(1)] : [.. multis[0]]);
    }

    private void RemoveRequests(Znode epoch, Action whenNone)
    {
        ZnodeTree tree = new();
        TreeReader.ReadSubtrees(_client, AdminZnodes.Roots, tree, problem =>
        {
            List<Finding> requests = AdminZnodes.In(tree);
            if (problem is not null)
            {
                Finish(problem.ToString());
                _context.Mailbox.Arm(_retry, RetryInterval);
            }
            else if (requests.Count == 0)
            {
                whenNone();
            }
            else
            {
                _context.Tree.Warn($"{requests.Count} requests that were written during the migration, such as "
                    + $"{requests[0].Subject}, are removed and not carried out");
                Write([.. ControllerHandover.Remove(tree, requests, epoch)[0]]);
            }
        });
    }

    private ZnodeOperation[] Candidacy(ControllerEpochZnode last, Znode epoch) =>
    [
        ZnodeOperation.Create(
            ZnodePaths.Controller,
            new ControllerZnode(_context.Self, _context.Time.UnixMilliseconds).Encode(),
            ZnodeMode.Ephemeral),
        ZnodeOperation.SetData(ZnodePaths.ControllerEpoch, Next(last).Encode(), epoch.Version),
    ];

    /// <summary>If a tool has lowered the epoch, the running brokers would refuse its successor.</summary>
    private ControllerEpochZnode Next(ControllerEpochZnode last) =>
        new(Math.Max(last.Epoch, _context.HighestEpoch()) + 1);

    /// <summary>Watches the process of another controller, and deposes it if that has ended or is silent.</summary>
    private void Follow(Znode holder, int epoch, Action depose)
    {
        Decoded<ControllerZnode> decoded = ControllerZnode.Decode(holder.Data);
        if (decoded.Value is { IsKRaft: true } && !_context.IsMigrating)
        {
            ForgetHolder();
            Finish($"/controller names a KRaft quorum. If that runs, restart the broker with {MigrationRules.Flag}"
                + "=true. If it is gone, as after a restore of ZooKeeper from the time of a migration, run "
                + "'barnabas migration rollback --without-quorum'");
            return;
        }

        if (decoded.Value is not { IsKRaft: false } controller)
        {
            ForgetHolder();
            Finish(decoded.Problem is { } problem ? $"{problem}. Delete the znode to have a controller elected" : null);
            return;
        }

        if (holder.EphemeralOwner == 0)
        {
            ForgetHolder();
            Finish($"{holder.Path} is not ephemeral, so a tool has copied it and it never expires. Delete the znode");
            return;
        }

        Read(ZnodePaths.Broker(controller.Broker), registration =>
        {
            Watch(controller.Broker, registration?.EphemeralOwner == holder.EphemeralOwner ? registration : null);
            // An earlier release does not respond to probes. If this node cannot reach it, it is deposed only once, or
            // two such nodes would take turns.
            if (_holder is { HasEnded: true, Broker: var broker }
                && (_holder.HasResponded || _deposed != (broker.Id, broker.Epoch)))
            {
                _deposing = (broker.Id, broker.Epoch);
                depose();
            }
            else if (_silent.Epoch == epoch && _context.Mailbox.Now < _silent.Deadline)
            {
                // It is not known to have ended, so it is not fenced.
                (_deposing, _silent) = (null, default);
                _context.Tree.Warn($"The controller, broker {controller.Broker}, is silent. This broker runs for "
                    + "controller before the ZooKeeper session of that one expires");
                depose();
            }
            else
            {
                Finish();
            }
        });
    }

    private void Watch(BrokerId id, Znode? registration)
    {
        if (registration is not null && _holder?.Broker.Epoch == registration.Czxid)
        {
            return;
        }

        ForgetHolder();
        if (registration is not null
            && BrokerZnode.Decode(registration.Path, registration.Data).TryGet(out BrokerZnode? znode)
            && znode.ToRegistration(id, registration.Czxid) is var broker
            && _context.ProbeAddress(broker) is { } address)
        {
            WatchedBroker watched = new(id, broker.Epoch, address, IsBarnabas: znode.PreviousEpoch is not null);
            _holder = new BrokerWatch(_context, _session, watched, Check, hasEnded: false);
        }
    }

    private void ForgetHolder()
    {
        _holder?.Close();
        _holder = null;
    }

    private void Write(params ZnodeOperation[] operations) => _client.Multi(operations, result =>
    {
        if (result.Error is ZooKeeperError.Ok or ZooKeeperError.OutcomeUnknown
            or ZooKeeperError.NodeExists or ZooKeeperError.NoNode or ZooKeeperError.BadVersion)
        {
            _hasNews = true;
            Finish();
        }
        else
        {
            OnFailed(result);
        }
    });

    private void OnFailed(ZooKeeperResult failure)
    {
        // The broker reports the state of the session.
        bool isSession = failure.Error
            is ZooKeeperError.NotConnected or ZooKeeperError.SessionExpired or ZooKeeperError.Closed;
        _hasNews = false;
        Finish(isSession ? null : failure.ToString());
        _context.Mailbox.Arm(_retry, RetryInterval);
    }

    private void Finish(string? problem = null)
    {
        problem = problem is null ? null : $"This broker cannot run for controller: {problem}";
        if (problem is not null && problem != Problem)
        {
            _context.Tree.Warn(problem);
        }

        Problem = problem;
        _isChecking = false;
        if (_hasNews)
        {
            Check();
        }
    }
}
