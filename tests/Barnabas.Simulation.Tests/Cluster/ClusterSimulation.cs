using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A simulation run of a cluster and its clients. Faults occur while the clients work; then all are repaired. The
/// cluster must recover by itself, complete all requests, and have every acknowledged record at its offset.
/// </summary>
internal sealed class ClusterSimulation
{
    public static readonly IReadOnlyList<(string Name, int Partitions)> Topics =
        [("t", 3), (TransactionalCopier.Target, TransactionalCopier.TargetPartitions)];

    private readonly SimulatedWorld _world;
    private readonly SimulatedCluster _cluster;
    private readonly ClusterUsers _users;
    private readonly ShareUsers? _shares;
    private readonly SimulatedTiers? _tiers;
    private readonly ClusterFaults _faults;
    private readonly ClusterOperator _operator;

    public ClusterSimulation(ulong seed, Func<ClusterPlan, ClusterPlan>? change = null, Action<string>? trace = null)
    {
        // Messages that arrive in parts double the events of the network, so only some runs have many.
        SimulatedNetworkOptions network = new() { SplitOneIn = seed % 8 == 0 ? 2 : 16 };
        _world = new SimulatedWorld(seed, new SimulatedWorldOptions { Network = network });
        Findings = new Findings(_world);
        Plan = ClusterPlan.Draw(_world.Random.Split());
        Plan = change?.Invoke(Plan) ?? Plan;
        _cluster = new SimulatedCluster(_world, Plan, Findings);
        _tiers = Plan.IsTiered ? new SimulatedTiers(_world, _cluster, Findings) : null;
        _users = new ClusterUsers(_world, _cluster, Plan, Findings);
        _operator = _users.NewOperator();
        _shares = Plan.ShareMembers > 0 ? new ShareUsers(_world, _cluster, Plan, Findings) : null;
        Action<string>? listener = ClusterTrace.Start(_world, _cluster, trace);
        _faults = new ClusterFaults(_world, _cluster, Plan, _operator)
        {
            Listener = listener,
            Ensemble = _cluster.Ensemble is { } ensemble
                ? new EnsembleFaults(_world, _cluster, ensemble) { Listener = listener }
                : null,
        };
    }

    public ClusterPlan Plan { get; }

    public Findings Findings { get; }

    public ClusterResult Run()
    {
        try
        {
            Tell();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A node has violated an invariant or thrown another exception.
            Findings.Add(failure.ToString());
        }

        return new ClusterResult(
            _world.Seed,
            Plan,
            _world.Trace.Hash,
            TimeSpan.FromTicks(_world.Now.Ticks),
            _users.Acknowledged,
            _users.Transactions,
            _users.Commits,
            _faults.Done,
            Findings.All);
    }

    private void Tell()
    {
        _cluster.Revive();
        new MetadataWatch(_world, _cluster, Findings).Look();
        new ReplicaWatch(_world, _cluster, Findings).Start();
        if (!_cluster.Settle(_cluster.IsWhole, "start")
            || !_users.CreateTopics(_operator)
            || _shares?.Begin(_operator) == false)
        {
            return;
        }

        _users.Begin();
        if (Plan.BeginsWithOutage && !ServesDuringOutage())
        {
            return;
        }

        for (int i = 0; i < Plan.Faults; i++)
        {
            _faults.RunFor(_world.Random.Between(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(4)));
            _shares?.Faults.Strike(_operator, _faults.RunFor);
            _tiers?.Strike();
            _faults.Strike();
        }

        _tiers?.Heal();
        _faults.Heal();
        if (Recover() && _users.Finish(_operator) && _shares?.Finish(_users) != false)
        {
            if (_cluster.Ensemble?.Store.Get(ZnodePaths.RetentionPaused) is not null)
            {
                Findings.Add("retention is paused although ZooKeeper has lost nothing");
            }

            _users.Audit();
            CompareReplicas();
        }
    }

    /// <summary>
    /// While one node of a healthy cluster has a fault, every partition must take records, as with Apache Kafka. The
    /// fault is not repaired here, so the following ones add to it.
    /// </summary>
    private bool ServesDuringOutage()
    {
        _faults.RunFor(_world.Random.Between(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2)));
        if (!_faults.BeginOutage())
        {
            return true;
        }

        // A disk may take some time to fill up or to fail.
        _faults.RunFor(TimeSpan.FromSeconds(4));
        return _cluster.Settle(_users.ExpectRecords(), "take records while one node has a fault");
    }

    /// <summary>
    /// If replicas are still behind after a third of the time, the operator raises the throttles. In ZooKeeper mode a
    /// broker cannot tell a replaced disk from one that is not mounted, and gets the election that it asks for.
    /// </summary>
    private bool Recover()
    {
        TimeSpan patience = SimulatedCluster.RecoversWithin / 3;
        var healed = _world.Now;
        return _cluster.Settle(
            () =>
            {
                if (_world.Now - healed >= patience)
                {
                    _operator.RaiseThrottles();
                    if (_cluster.Nodes.Exists(AwaitsDisk))
                    {
                        _operator.ElectUncleanly();
                    }
                }

                return _cluster.IsWhole();
            },
            "recover");
    }

    private static bool AwaitsDisk(SimulatedBroker node) =>
        node.Problems.Any(static line => line.Contains("If a disk is not mounted", StringComparison.Ordinal));

    private void CompareReplicas()
    {
        // A follower that was behind when the faults ended may have left the ISR since.
        if (!_cluster.Settle(_cluster.IsWhole, "stay in sync"))
        {
            return;
        }

        if (_tiers?.ReadAgain(_users) == false)
        {
            return;
        }

        // The followers' next fetch, for the last markers.
        _world.RunFor(TimeSpan.FromSeconds(2));
        Func<string, int, long> from = _tiers is null ? _users.DeletedUpTo : _tiers.LocalEverywhereFrom;
        _cluster.Nodes.ForEach(static node => node.Stop(SimulatedEnd.Kill));
        ReplicaComparison.Run(_cluster, _cluster.Nodes[0].Image, from, Findings);
    }
}
