using Barnabas.Simulation;
using Barnabas.Simulation.Tests;

namespace Barnabas.Client.Simulation.Tests;

/// <summary>
/// Programs that use this client, and a cluster that has an incident every quarter of an hour. In the end the log is
/// compared with what the producers said of each record, and with what each group has finished.
/// </summary>
internal sealed class ClientStory
{
    private readonly SimulatedWorld _world;
    private readonly SimulatedCluster _cluster;
    private readonly ClientMachine _machine;
    private readonly ClusterFaults _faults;
    private readonly ClusterOperator _operator;
    private readonly WritingService _writer;
    private readonly ReadingGroup[] _groups;
    private readonly PartitionReader[] _log;
    private readonly Findings _findings;

    public ClientStory(ulong seed)
    {
        _world = new SimulatedWorld(seed);
        _findings = new Findings(_world);
        ClusterPlan plan = Plan();
        _cluster = new SimulatedCluster(_world, plan, _findings);
        _machine = new ClientMachine(_world);
        ClusterClient client = NewClient("operator");
        ClusterSettings settings = new(client, _world, _cluster, plan, _findings);
        _operator = new ClusterOperator(
            _machine.Reactor, _cluster, client, settings, plan, _world.Random.Split());
        _faults = new ClusterFaults(_world, _cluster, plan, _operator);
        (string topic, int partitions) = ClusterSimulation.Topics[0];
        ClientOptions options = _machine.Options(_cluster);
        _writer = new WritingService(_machine, options, topic, partitions, _world.Random.Split());
        _groups = [.. Enum.GetValues<GroupProtocol>().Select(protocol =>
            new ReadingGroup(_machine, options, protocol, topic, partitions))];
        _log = [.. Enumerable.Range(0, partitions).Select(partition =>
            new PartitionReader(NewClient($"log-{partition}"), topic, partition, _findings))];
    }

    public ClientResult Run(TimeSpan length)
    {
        try
        {
            Tell(length);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            _findings.Add(failure.ToString());
        }

        return new ClientResult(
            _world.Seed,
            TimeSpan.FromTicks(_world.Now.Ticks),
            _writer.Fates.SelectMany(static fates => fates).CountBy(static fate => $"{fate.Kind}")
                .ToDictionary(static pair => pair.Key, static pair => pair.Value),
            _groups.Sum(static group => group.Again),
            _groups.Sum(static group => group.Lives),
            _faults.Done,
            _findings.All);
    }

    private static ClusterPlan Plan() => new()
    {
        Combined = 3,
        Controllers = 0,
        Brokers = 0,
        HasDynamicVoters = false,
        Directories = 1,
        FlushesFirst = false,
        DeletesRecords = false,
        Copiers = 0,
        HasRivals = false,
        Groups = 0,
        Members = 0,
        ClassicMembers = 0,
        TableRetentionMs = null,
        TableExpires = false,
        Release = null,
        Faults = 0,
        Kinds = ClusterFaultKinds.Kills | ClusterFaultKinds.PowerLosses | ClusterFaultKinds.Cuts
            | ClusterFaultKinds.OneWayCuts | ClusterFaultKinds.SlowDisks | ClusterFaultKinds.FullDisks
            | ClusterFaultKinds.Restarts | ClusterFaultKinds.Reassignments | ClusterFaultKinds.Elections,
    };

    private void Tell(TimeSpan length)
    {
        _cluster.Revive();
        bool made = false;
        _machine.Reactor.Post(new Turn(() => _operator.Create(ClusterSimulation.Topics, () => made = true)));
        if (!_cluster.Settle(() => made && _cluster.IsWhole(), "start"))
        {
            return;
        }

        List<Task> work = [Start(_writer.RunAsync)];
        work.AddRange(_groups.SelectMany(static group => group.Members).Select(member => Start(member.RunAsync)));
        while (_world.Now.Ticks < length.Ticks && !work.Exists(static task => task.IsCompleted))
        {
            _world.RunFor(_world.Random.Between(TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(20)));
            HaveIncident();
        }

        _writer.IsStopped = true;
        if (_cluster.Settle(_cluster.IsWhole, "recover")
            && _cluster.Settle(() => work[0].IsCompleted, "take the last records")
            && ReadLog()
            && _cluster.Settle(() => Array.TrueForAll(_groups, group => group.HasFinished(_log)), "be read by groups"))
        {
            StopReading(work);
        }

        foreach (Task failed in work.Where(static task => task.IsFaulted))
        {
            _findings.Add($"{failed.Exception!.InnerException}");
        }

        FateCheck.Run(_writer.Fates, _log, _findings);
    }

    private void HaveIncident()
    {
        for (int i = _world.Random.Next(4); i >= 0; i--)
        {
            _faults.Strike();
            _world.RunFor(_world.Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(30)));
        }

        _faults.Heal();
    }

    private bool ReadLog()
    {
        _machine.Reactor.Post(new Turn(() => Array.ForEach(_log, static reader => reader.Read())));
        return _cluster.Settle(() => Array.TrueForAll(_log, static reader => reader.IsAtEnd), "let the log be read");
    }

    private void StopReading(List<Task> work)
    {
        foreach (ReadingService member in _groups.SelectMany(static group => group.Members))
        {
            member.IsStopped = true;
        }

        _cluster.Settle(() => work.TrueForAll(static task => task.IsCompleted), "let its readers go");
    }

    private Task Start(Func<Task> work)
    {
        Task started = Task.CompletedTask;
        _machine.Run(() => started = work());
        return started;
    }

    private ClusterClient NewClient(string name) =>
        new(_machine.Reactor, _cluster, name, _world.Random.Split(), _findings);
}
