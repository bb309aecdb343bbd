using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Spreads the news of a restore among running brokers (I-78). One that has been cut off since the backup finds its
/// <see cref="TreeStamp"/> intact, and would be elected from an outdated ISR when the others leave the tree. So the
/// first that notices deletes the <see cref="RestoredStamps"/>. A running one stays registered until the others have
/// seen that. If some stay, as Apache Kafka's do, it writes the <see cref="RestoredStates"/>. A quorum needs neither.
/// </summary>
/// <param name="mailbox">Owns the state, also that of <paramref name="kept"/>, and never blocks on a disk.</param>
internal sealed class RestoreAlarm(
    ZooKeeperClient client, KeptSession kept, string clusterId, BrokerId self, IMailbox mailbox) : TimerItem
{
    /// <summary>Single failures are usual, because several brokers make the same writes.</summary>
    private const int FailuresUntilLogged = 5;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time that connected brokers get to leave the tree.</summary>
    private static readonly TimeSpan LeavingTime = TimeSpan.FromSeconds(2);

    private ActionTimer? _leave;
    private Action<WatchEvent>? _watch;
    private ZooKeeperState? _session;
    private IZooKeeper? _tree;
    private int _failures;
    private bool _mustAlert;
    private volatile bool _isStopped;

    /// <summary>From any thread, like the following.</summary>
    public required Func<bool> IsUnderQuorum { get; init; }

    /// <summary>True once this process has written its stamp.</summary>
    public required Func<bool> HasStamp { get; init; }

    /// <summary>See <see cref="TreeStamp.ZxidInBackup"/>.</summary>
    public required long? BackupStamp { get; init; }

    public required ZooKeeperImages Images { get; init; }

    public required IBrokerEvents Events { get; init; }

    /// <summary>From any thread.</summary>
    public void Start()
    {
        _leave = new ActionTimer(() => kept.Close());
        _watch = _ => Fire();
        _mustAlert = BackupStamp is not null;
        client.OfferRestoredSession(TryKeep);
        client.Subscribe(mailbox, OnState);
    }

    /// <summary>From any thread. Calls back on the mailbox.</summary>
    public void Stop(Action whenStopped)
    {
        _isStopped = true;
        mailbox.Post(new ActionItem(() =>
        {
            _tree?.Dispose();
            mailbox.Disarm(this);
            mailbox.Disarm(_leave!);
            kept.Close(whenStopped);
        }));
    }

    public override void Fire()
    {
        mailbox.Disarm(this);
        if (!_session!.HasLostData)
        {
            kept.Close();
            _tree!.Exists(ZnodePaths.Restored, OnAnnouncement, _watch);
        }
        else if (!IsUnderQuorum())
        {
            Alert(RestoredStamps.DeleteWhileRunning, Leave);
        }
    }

    private bool TryKeep(ZooKeeperSessionKey key)
    {
        if (_isStopped || IsUnderQuorum())
        {
            return false;
        }

        mailbox.Post(new ActionItem(() =>
        {
            if (!_isStopped)
            {
                kept.Keep(key);
            }
        }));
        return true;
    }

    private void OnState(ZooKeeperState state)
    {
        if (state.IsConnected && state.SessionId != _session?.SessionId && !_isStopped)
        {
            _tree?.Dispose();
            mailbox.Disarm(_leave!);
            (_session, _tree, _failures) = (state, client.On(mailbox, state.SessionId), 0);
            Fire();
        }
    }

    /// <summary>The client checks the stamp only when it connects.</summary>
    private void OnAnnouncement(ZooKeeperResult announcement)
    {
        if (ZnodeCalls.HasFailed(announcement))
        {
            mailbox.Arm(this, RetryInterval);
        }
        else if (_mustAlert && announcement.Stat.Mzxid > BackupStamp)
        {
            // The stamp has made the announcement, or has found one.
            Alert(RestoredStamps.DeleteAtStart, _ =>
            {
                _mustAlert = false;
                Fire();
            });
        }
        else if (announcement is { IsOk: true, Stat.DataLength: > 0 } && HasStamp() && !IsUnderQuorum())
        {
            _tree!.Exists(ZnodePaths.BrokerStamp(self), stamp =>
            {
                if (stamp.Error == ZooKeeperError.NoNode)
                {
                    client.Renew();
                }
                else if (!stamp.IsOk)
                {
                    mailbox.Arm(this, RetryInterval);
                }
            });
        }
    }

    /// <summary>Calls back if the plan is empty. Otherwise it carries that out, and starts again.</summary>
    private void Alert(Func<ZnodeTree, BrokerId, List<ZnodeOperation>> plan, Action<ZnodeTree> whenAlerted)
    {
        ZnodeTree tree = new();
        string[] paths = [ZnodePaths.ClusterId, ZnodePaths.BrokerIds, ZnodePaths.BrokerStamps, ZnodePaths.Restored];
        TreeReader.ReadSubtrees(_tree!, paths, tree, problem =>
        {
            if (problem is not null)
            {
                Retry(problem.ToString());
            }
            else if (ClusterIdZnode.Decode(tree.Find(ZnodePaths.ClusterId)?.Data).Value?.Id != clusterId)
            {
                mailbox.Arm(this, RetryInterval);
            }
            else if (plan(tree, self) is [_, ..] operations)
            {
                _tree!.EnsurePath(ZnodePaths.Extensions, _ => _tree.Multi(operations, OnAlerted));
            }
            else
            {
                whenAlerted(tree);
            }
        });
    }

    private void OnAlerted(ZooKeeperResult written)
    {
        if (written.IsOk)
        {
            Events.ClusterChanged($"Deleted the stamps in {ZnodePaths.BrokerStamps}, so that all brokers notice that "
                + "ZooKeeper has lost changes");
            mailbox.Arm(this, TimeSpan.Zero);
        }
        else
        {
            Retry(written.ToString());
        }
    }

    private void Leave(ZnodeTree brokers)
    {
        bool hasOtherKinds = brokers.ChildPaths(ZnodePaths.BrokerIds).Any(path =>
            BrokerZnode.Decode(path, brokers.Find(path)!.Data).Value is not { HasOffsetsTakeover: true });

        // Once the backup's registration has expired, the tree may be newer than what this broker knows.
        if ((hasOtherKinds || !RestoredStamps.HaveAllLeft(brokers, self)) && brokers.Contains(ZnodePaths.Broker(self)))
        {
            TreeReader.Read(_tree!, TreeParts.Topics, CorrectStates);
        }
        else
        {
            mailbox.Arm(_leave!, LeavingTime);
        }
    }

    private void CorrectStates(ZnodeTree tree, ZnodeProblem? problem)
    {
        if (problem is not null)
        {
            Retry(problem.ToString());
            return;
        }

        List<List<ZnodeOperation>> multis = RestoredStates.Correct(tree, Images.Image.Topics);
        MultiSequence.Run(_tree!, multis, failure =>
        {
            if (failure is not null)
            {
                Retry(failure.ToString());
                return;
            }

            if (multis.Count > 0)
            {
                Events.ClusterChanged("Updated the partition states in ZooKeeper that were older than this broker's");
            }

            mailbox.Arm(_leave!, LeavingTime);
        });
    }

    private void Retry(string cause)
    {
        if (++_failures == FailuresUntilLogged)
        {
            Events.ClusterImpaired("The other brokers cannot be notified that ZooKeeper has lost changes, so an "
                + $"outdated replica could be elected. This broker retries. Stop all brokers to be safe. {cause}");
        }

        mailbox.Arm(this, RetryInterval);
    }
}
