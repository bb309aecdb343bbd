using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.Simulation.Tests;

/// <summary>A broken state that lasts until the operator ends it.</summary>
public enum AdviceFault
{
    /// <summary>The last leader is back without its newest records, and the brokers that have them are off.</summary>
    ShortLog,

    /// <summary>All brokers lose power, and only some come back.</summary>
    PowerLoss,
    Killed,

    /// <summary>A hanging disk blocks the thread that applies the metadata.</summary>
    Stalled,
    DiskFull,
    DiskHangs,
    DiskFailed,

    /// <summary>Nodes are stopped one right after the other, as long as that is called safe.</summary>
    SafeStops,

    /// <summary>Only with dynamic voters.</summary>
    NewVoterDisk,

    /// <summary>SIGSTOP.</summary>
    Paused,

    /// <summary>A broker reaches its clients, but no other node.</summary>
    CutOff,

    /// <summary>A broker returns with an empty disk.</summary>
    DiskLost,

    /// <summary>A disk fails, and cannot be repaired.</summary>
    DiskDead,

    /// <summary>The brokers fail one after the other, and the last one returns with an empty disk.</summary>
    LastDiskLost,

    /// <summary>The brokers fail one after the other, and the last one cannot be started.</summary>
    LastBrokerGone,

    /// <summary>Nodes are stopped while the disk of a voter is full, or while no broker reaches ZooKeeper.</summary>
    SafeStopsWhileImpaired,

    /// <summary>A node is stopped, if that is called safe, right after the link between two brokers was cut.</summary>
    SafeStopWithCutLink,
}

/// <summary>
/// An incident that only an <see cref="AdvisedOperator"/> may end. <see cref="WrittenTopic"/> checks that no record is
/// lost which a disk still has.
/// </summary>
internal sealed class AdviceIncident(OperatorSimulation run, SimulatedRandom random)
{
    private const string SecondDisk = "/more-1";

    private static readonly TimeSpan Forever = TimeSpan.FromHours(10);

    private readonly Machines _machines = run.Machines;
    private readonly AdvisedOperator _operator = new(run);
    private readonly SimulatedBroker[] _brokers = [.. run.Cluster.Brokers];

    /// <summary>Draws the fault and the mode from the seed.</summary>
    public static OperatorResult Run(ulong seed, Action<string>? trace = null)
    {
        SimulatedRandom random = new(seed);
        AdviceFault fault = (AdviceFault)random.Next(Enum.GetValues<AdviceFault>().Length);
        return Run(seed, fault, fault != AdviceFault.NewVoterDisk && random.OneIn(3), trace);
    }

    public static OperatorResult Run(ulong seed, AdviceFault fault, bool usesZooKeeper, Action<string>? trace = null)
    {
        SimulatedRandom random = new SimulatedRandom(seed).Split();
        ClusterLayout layout = usesZooKeeper ? new(0, 0, 2 + random.Next(2)) { ZooKeepers = 1 }
            : fault is AdviceFault.ShortLog or AdviceFault.LastDiskLost or AdviceFault.LastBrokerGone
                ? new(0, 1, 2 + random.Next(2))
            : fault == AdviceFault.SafeStopWithCutLink ? new(0, 1, 3)
            : random.OneIn(2) ? new(3, 0, 0)
            : new(0, 3, 2 + random.Next(2));
        layout = layout with
        {
            HasDynamicVoters = fault == AdviceFault.NewVoterDisk,
            Directories = fault is AdviceFault.DiskFailed or AdviceFault.DiskDead ? 2 : 1,
            MinInSync = fault == AdviceFault.ShortLog ? 2 : layout.Replicas == 3 ? 1 + random.Next(2) : 1,
            // So the leader does not remove the follower before the check.
            Properties = fault == AdviceFault.SafeStopWithCutLink ? "replica.lag.time.max.ms=30000" : "",
        };
        OperatorPlan plan = new(layout)
        {
            JoinsVoters = false,
            HasSingleReplicas =
                fault is not (AdviceFault.SafeStops or AdviceFault.NewVoterDisk or AdviceFault.SafeStopsWhileImpaired)
                && fault != AdviceFault.SafeStopWithCutLink
                && random.OneIn(2),
        };
        OperatorSimulation run = new(seed, plan, trace);
        return run.Run(() => new AdviceIncident(run, random).Run(fault));
    }

    private static void Stall(SimulatedNode node, TimeSpan time)
    {
        node.BlockAll("disk-probe", time);
        node.Block("metadata", time);
    }

    private void Run(AdviceFault fault)
    {
        SimulatedBroker victim = _brokers[random.Next(_brokers.Length)];
        _machines.RunFor(TimeSpan.FromSeconds(6));
        _machines.Tell($"{fault}");
        Begin(fault, victim);
        // A hang is noticed only after its timeout.
        bool hangs = fault is AdviceFault.DiskHangs or AdviceFault.Stalled;
        _machines.RunFor(TimeSpan.FromSeconds(random.Between(1, 15) + (hangs ? 28 : 0)));
        _operator.Heal();
    }

    private void Begin(AdviceFault fault, SimulatedBroker victim)
    {
        SimulatedNode node = victim.Node;
        switch (fault)
        {
            case AdviceFault.ShortLog:
                ShortenLog(victim);
                break;
            case AdviceFault.PowerLoss:
                Array.ForEach(_brokers, run.Damage.LosePower);
                Array.ForEach([.. _brokers.Where(broker => broker != victim)], _machines.Start);
                break;
            case AdviceFault.Killed:
                _machines.Kill(victim);
                _machines.Kill(_machines.All[random.Next(_machines.All.Count)]);
                break;
            case AdviceFault.Stalled:
                Stall(node, Forever);
                _operator.Expect(victim, () => Stall(node, TimeSpan.Zero), RemedyKind.CheckDisk, RemedyKind.CheckNode);
                break;
            case AdviceFault.DiskFull:
                Fill(victim, RemedyKind.FreeDiskSpace);
                break;
            case AdviceFault.DiskHangs:
                node.BlockAll("disk-probe", Forever);
                _operator.Expect(victim, () => node.BlockAll("disk-probe", TimeSpan.Zero), RemedyKind.CheckDisk);
                break;
            case AdviceFault.DiskFailed:
                FailDisk(victim);
                _operator.Expect(victim, () => Restart(victim), RemedyKind.RepairDisk);
                break;
            case AdviceFault.DiskDead:
                FailDisk(victim);
                _operator.Expect(victim, () => ReplaceDisks(victim, [SecondDisk]), RemedyKind.ReplaceDisk);
                break;
            case AdviceFault.Paused:
                node.Pause();
                _operator.Expect(victim, node.Resume, RemedyKind.CheckNode);
                break;
            case AdviceFault.CutOff:
                CutOff(victim);
                break;
            case AdviceFault.DiskLost:
                ReplaceDisks(victim, victim.Directories);
                break;
            case AdviceFault.LastDiskLost:
                FailInTurn(victim);
                ReplaceDisks(victim, victim.Directories);
                break;
            case AdviceFault.LastBrokerGone:
                FailInTurn(victim);
                _operator.Lose(victim, () => ReplaceDisks(victim, victim.Directories));
                break;
            case AdviceFault.SafeStops:
                StopWhileSafe();
                break;
            case AdviceFault.SafeStopsWhileImpaired:
                RefuseStops(victim);
                break;
            case AdviceFault.SafeStopWithCutLink:
                StopWithCutLink();
                break;
            default:
                SimulatedBroker voter = _machines.All[random.Next(3)];
                ReplaceDisks(voter, voter.Directories);
                break;
        }
    }

    private void Fill(SimulatedBroker node, params RemedyKind[] cures)
    {
        SimulatedDisk disk = node.Node.Disk;
        long capacity = disk.CapacityBytes;
        disk.CapacityBytes = disk.UsedBytes;
        _operator.Expect(node, () => disk.CapacityBytes = capacity, cures);
    }

    private void RefuseStops(SimulatedBroker victim)
    {
        IEnumerable<SimulatedBroker> needed = _brokers;
        if (run.Cluster.Ensemble is { } ensemble)
        {
            Array.ForEach(_brokers, broker => run.World.Links.Reject(broker.Node, ensemble.Machines[0]));
            ensemble.Machines[0].ResetConnections();
            _operator.Expect(victim, run.World.Links.HealAll, RemedyKind.CheckZooKeeper);
        }
        else
        {
            SimulatedBroker voter = _machines.All[random.Next(3)];
            Fill(voter, RemedyKind.FreeDiskSpace, RemedyKind.CheckDisk, RemedyKind.CheckNode, RemedyKind.ReadLog);
            // Until then its records fit into the last page of the log.
            _machines.Await(
                () => voter.Events.Exists(static line => line.Contains("metadata log full", StringComparison.Ordinal)),
                "notice a full disk");
            needed = _machines.All.Where(node => node.IsController && node != voter);
        }

        _machines.RunFor(TimeSpan.FromSeconds(2));
        _machines.Require(!needed.Any(_operator.IsSafeToStop), () => "a node that is needed is called safe to stop");
    }

    private void StopWithCutLink()
    {
        SimulatedBroker leader = _machines[run.Cluster.Newest("orders0", 0)!.Leader.Value];
        SimulatedBroker[] others = [.. _brokers.Where(broker => broker != leader).OrderBy(_ => random.Next(99))];
        run.World.Links.Cut(others[0].Node, leader.Node);
        _operator.Expect(others[0], run.World.Links.HealAll, RemedyKind.CheckNetwork);
        if (others.Skip(1).Concat([leader, others[0]]).FirstOrDefault(_operator.IsSafeToStop) is { } node)
        {
            _machines.Stop(node);
            _operator.RequireService(run.Users.Topics, "the stop was called safe");
        }
    }

    private void FailDisk(SimulatedBroker victim)
    {
        victim.Node.Disk.FailNext(SimulatedDiskCall.Write, below: SecondDisk);
        _machines.Await(() => victim.HasLostDirectory, "notice a failed disk");
    }

    private void ReplaceDisks(SimulatedBroker node, IReadOnlyList<string> paths)
    {
        _machines.Stop(node);
        run.Damage.ReplaceDisks(node, paths);
        run.Mistakes.Format(node);
        _machines.Start(node);
    }

    private void CutOff(SimulatedBroker victim)
    {
        foreach (SimulatedNode other in
            _machines.All.Where(broker => broker != victim).Select(static broker => broker.Node)
            .Concat(run.Cluster.Ensemble?.Machines ?? []))
        {
            run.World.Links.Cut(victim.Node, other);
        }

        _operator.Expect(victim, run.World.Links.HealAll, RemedyKind.CheckNetwork, RemedyKind.CheckZooKeeper);
    }

    /// <summary>Each broker has more records than the one before. The first returns, and the last stays down.</summary>
    private void FailInTurn(SimulatedBroker last)
    {
        SimulatedBroker[] order = [.. _brokers.OrderBy(broker => broker == last)];
        foreach (SimulatedBroker node in order[..^1])
        {
            (random.OneIn(2) ? (Action<SimulatedBroker>)_machines.Kill : _machines.Stop)(node);
            _machines.Await(
                () => !run.Cluster.Newest("orders0", 0)!.Isr.Contains(new BrokerId(node.Id)), "shrink the ISR");
            _machines.RunFor(TimeSpan.FromSeconds(2));
        }

        _machines.Kill(last);
        _machines.Start(order[0]);
    }

    private void ShortenLog(SimulatedBroker last)
    {
        SimulatedBroker[] others = [.. _brokers.Where(broker => broker != last)];
        Array.ForEach(others, _machines.Kill);
        _machines.Await(
            () => run.Cluster.Newest("orders0", 0)?.Leader == new BrokerId(last.Id), "elect the last broker");
        _machines.RunFor(TimeSpan.FromSeconds(1));
        _machines.Kill(last);
        run.Damage.LoseNewestBatches(last, SimulatedBroker.FirstDirectory, 3);
        _machines.Reboot(last);
        if (run.Cluster.Ensemble is null)
        {
            // Their registration after a kill takes them out of the eligible replicas.
            Array.ForEach(others, _machines.Start);
            _machines.Await(() => others.All(static other => other.IsReady), "take the others back");
            Array.ForEach(others, _machines.Stop);
        }

        _machines.Start(last);
    }

    private void StopWhileSafe()
    {
        SimulatedBroker[] order = [.. _machines.All.OrderBy(static node => node.IsBroker).ThenBy(_ => random.Next(99))];
        foreach (SimulatedBroker node in order.Where(_operator.IsSafeToStop))
        {
            (random.OneIn(2) ? (Action<SimulatedBroker>)_machines.Kill : _machines.Stop)(node);
        }

        _machines.Require(_machines.Down.Any(), () => "no node of a healthy cluster is safe to stop");
        _machines.Require(
            _machines.Down.Count(static node => node.IsController) <= run.Plan.Layout.Voters / 2,
            () => "stops that were called safe have cost the quorum");
        _operator.RequireService(run.Users.Topics, "the stops were called safe");
    }

    private void Restart(SimulatedBroker node)
    {
        _machines.Stop(node);
        _machines.Start(node);
    }
}
