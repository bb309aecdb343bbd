using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Simulation.Tests;

/// <summary>A fault of one broker that lasts.</summary>
internal enum OutageKind
{
    Stopped,
    Killed,
    DiskFailed,
    DiskFull,
    DiskHangs,

    /// <summary>The hanging disk blocks a thread that the broker needs to follow the metadata.</summary>
    Stalled,
}

/// <summary>
/// An incident in which one broker has a lasting fault, and the others are restarted with intact disks. Availability
/// is checked while the fault is present: after each step every topic takes records and serves all earlier ones, as
/// with Apache Kafka, and every member of an ISR has every acknowledged record in a directory that works.
/// </summary>
internal sealed class Outage(OperatorSimulation run, SimulatedBroker victim, OutageKind kind)
{
    private const string FailingDirectory = "/more-1";

    private static readonly string[] NeededThreads = ["metadata", "quorum"];

    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(2);

    private readonly Machines _machines = run.Machines;

    private BrokerId VictimId => new(victim.Id);

    private IEnumerable<(WrittenTopic Topic, PartitionImage State)> Partitions =>
        run.Users.Topics.Select(topic => (topic, run.Cluster.Newest(topic.Name, 0)!));

    /// <summary>Draws a cluster, a fault and restarts from the seed.</summary>
    public static OperatorResult Run(ulong seed, Action<string>? trace = null)
    {
        SimulatedRandom random = new(seed);
        OutageKind fault = (OutageKind)random.Next(Enum.GetValues<OutageKind>().Length);
        ClusterLayout layout = random.Next(3) switch { 0 => new(0, 1, 2), 1 => new(0, 1, 3), _ => new(3, 0, 0) };
        // In ZooKeeper mode, elections wait for a broker that is down or has a failed disk.
        bool usesZooKeeper = fault >= OutageKind.DiskFull && random.OneIn(3);
        layout = usesZooKeeper ? new(0, 0, layout.Replicas) { ZooKeepers = 1 } : layout;
        layout = layout with
        {
            Directories = fault == OutageKind.DiskFailed ? 2 : 1 + random.Next(2),
            MinInSync = layout.Replicas == 3 ? 1 + random.Next(2) : 1,
        };
        OperatorSimulation run = new(seed, new OperatorPlan(layout), trace);
        SimulatedBroker[] brokers = [.. run.Cluster.Brokers];
        bool reportsUnwritable = random.OneIn(2);
        Array.ForEach(brokers, broker => broker.ReportsUnwritable = reportsUnwritable);
        return run.Run(() => new Outage(run, brokers[random.Next(brokers.Length)], fault).Run(random));
    }

    public void Run(SimulatedRandom random)
    {
        bool isIdle = random.OneIn(2);
        Pause(isIdle);
        _machines.RunFor(TimeSpan.FromSeconds(6));
        Action repair = Begin(random);
        _machines.RunFor(TimeSpan.FromSeconds(2));
        CheckInSyncReplicas();
        if (!isIdle)
        {
            CheckAvailability("during the fault");
        }

        bool isKilled = !random.OneIn(3) && !(kind == OutageKind.Stalled && run.Cluster.Ensemble is not null);
        SimulatedBroker[] others = [.. run.Cluster.Brokers.Where(broker => broker != victim)];
        foreach (SimulatedBroker broker in others)
        {
            (isKilled ? (Action<SimulatedBroker>)_machines.Kill : _machines.Stop)(broker);
        }

        _machines.RunFor(TimeSpan.FromMilliseconds(random.Between(0, 3000)));
        Array.ForEach(others, _machines.Start);
        Pause(false);
        CheckAvailability("after the others were restarted");
        CheckInSyncReplicas();
        repair();
    }

    private static bool IsLeader(Replication.Partition replica) => replica.Leadership.IsLocal;

    private void Pause(bool isPaused) => run.Users.Topics.ToList().ForEach(topic => topic.IsPaused = isPaused);

    /// <summary>Returns when the fault has had its effect. The result ends the fault.</summary>
    private Action Begin(SimulatedRandom random)
    {
        _machines.Tell($"node {victim.Id}: {kind}");
        SimulatedDisk disk = victim.Node.Disk;
        long capacity = disk.CapacityBytes;
        switch (kind)
        {
            case OutageKind.Stopped or OutageKind.Killed:
                (kind == OutageKind.Killed ? (Action<SimulatedBroker>)_machines.Kill : _machines.Stop)(victim);
                // A silent machine leaves the ISRs before it is fenced, and can get records until then (I-53).
                _machines.Await(() => HasLeftAllIsrs() && IsFenced(), "remove a broker that is down");
                return static () => { };
            case OutageKind.DiskFailed:
                disk.FailNext(SimulatedDiskCall.Write, below: FailingDirectory);
                _machines.Await(() => victim.HasLostDirectory, "notice a failed disk");
                return () => _machines.Stop(victim);
            case OutageKind.DiskFull:
                disk.CapacityBytes = 0;
                AwaitHandover("is full");
                return () => disk.CapacityBytes = capacity;
            case OutageKind.Stalled:
                return Stall(NeededThreads[random.Next(run.Cluster.Ensemble is null ? 2 : 1)]);
            default:
                victim.Node.BlockAll("disk-probe", TimeSpan.FromHours(1));
                AwaitHandover("hangs");
                return () => victim.Node.BlockAll("disk-probe", TimeSpan.Zero);
        }
    }

    private Action Stall(string thread)
    {
        void Block(TimeSpan time)
        {
            victim.Node.BlockAll("disk-probe", time);
            victim.Node.Block(thread, time);
        }

        _machines.Tell($"the disk blocks the thread {thread}");
        Block(TimeSpan.FromHours(1));
        _machines.Await(HasLeftAllIsrs, "replace a broker that is stalled");
        _machines.Await(
            () => victim.Gauges.Partitions.All(
                static partition => partition.CheckServing(LeaderEpoch.None) != ErrorCode.None),
            "stop serving by outdated metadata");
        return () => Block(TimeSpan.Zero);
    }

    private void AwaitHandover(string message)
    {
        _machines.Await(
            () => victim.Events.Count(line => line.Contains(message, StringComparison.Ordinal))
                >= victim.Directories.Count,
            $"notice that a disk {message}");
        _machines.Require(
            _machines.RunUntil(HasLeftAllIsrs, HandoverTimeout),
            () => $"node {victim.Id} is still in sync {HandoverTimeout} after its disk {message}");
        _machines.Require(
            _machines.RunUntil(() => !victim.Gauges.Partitions.Any(IsLeader), HandoverTimeout),
            () => $"node {victim.Id} has not learned that it was replaced");
    }

    private bool HasLeftAllIsrs() => Partitions.All(partition => !partition.State.Isr.Contains(VictimId));

    private bool IsFenced() => run.Cluster.Brokers.Any(node =>
        node != victim && node.Image.Brokers.GetValueOrDefault(VictimId) is not { Fenced: false });

    private void CheckAvailability(string when)
    {
        var audits = run.Users.Topics.Select(static topic => (topic, topic.Audit())).ToList();
        foreach ((WrittenTopic topic, Func<bool> isServed) in audits)
        {
            _machines.Await(isServed, $"let {topic.Name} be written and read {when}");
        }
    }

    private void CheckInSyncReplicas()
    {
        foreach ((WrittenTopic topic, PartitionImage state) in Partitions)
        {
            foreach (SimulatedBroker node in state.Isr.Select(id => _machines[id.Value]))
            {
                bool isComplete = node.Gauges.Partitions.Any(replica =>
                    replica.Id.Topic == topic.Name
                    && replica is { IsOnline: true, HasFailed: false }
                    && replica.Log.LogEndOffset.Value > topic.LastAcknowledgedOffset);
                _machines.Require(isComplete, () => $"{topic.Folder}: node {node.Id} is in sync without the records");
            }
        }
    }
}
