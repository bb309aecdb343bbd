using Barnabas.Operations;
using Barnabas.Simulation;
using Barnabas.Simulation.Tests;

namespace Barnabas.Client.Simulation.Tests;

/// <summary>A fault of the cluster that holds up a group whose member works.</summary>
public enum GroupFault
{
    /// <summary>The leader of the group's topic does not reach that of its dead-letter topic.</summary>
    DeadLetterHangs,
    DeadLetterHangsAtNewLeader,

    /// <summary><c>__share_group_state</c> is below its minimum of in-sync replicas.</summary>
    StateRefused,

    /// <summary>The same with <c>__consumer_offsets</c>, and a consumer group.</summary>
    CommitsRefused,

    /// <summary>For less than its session timeout.</summary>
    LeaderPaused,

    /// <summary>Of the coordinator of a consumer group, which waits since Apache Kafka would succeed it.</summary>
    MetadataDiskHangs,
}

/// <summary>
/// A real consumer, and an operator who runs <c>why --group</c> with the real admin client and connections. The fault
/// ends only by the remedy that fits it.
/// </summary>
internal sealed class GroupIncident(ulong seed)
{
    private const string Group = "workers";
    private const string Topic = "jobs";
    private const string DeadLetters = "dlq.jobs";
    private const int RoundsMax = 10;

    private static readonly string[] Blame = ["group-stalled", "group-uncommitted", "group-falling-behind"];

    private readonly SimulatedWorld _world = new(seed);
    private SimulatedCluster _cluster = null!;
    private ClientMachine _machine = null!;
    private Operations.ClusterClient _tools = null!;
    private (RemedyKind Kind, int Node, Action Repair)? _cure;
    private volatile bool _isStopped;
    private int _done;

    public List<string> Story { get; } = [];

    /// <param name="code">Of the finding that names the fault.</param>
    public void Run(GroupFault fault, string code)
    {
        // The internal topics are on brokers 2 and 3, the group's on 4 and 5, and its dead letters on 6.
        string properties = ShareUsers.Properties + "\nshare.coordinator.state.topic.replication.factor=2\n"
            + "offsets.topic.replication.factor=2\noffsets.topic.num.partitions=1\n"
            + (fault == GroupFault.LeaderPaused ? "broker.session.timeout.ms=600000\n" : "");
        Findings findings = new(_world);
        _cluster = new(_world, new ClusterLayout(0, 1, 5) { Properties = properties }, findings);
        _machine = new(_world);
        _cluster.Nodes[2].HasOffsetsTakeover = fault != GroupFault.MetadataDiskHangs;
        _cluster.Revive();
        Assert.True(_cluster.Settle(_cluster.IsWhole, "start"));
        _tools = Await(() => Task.FromResult(new Operations.ClusterClient(new(_machine.Options(_cluster)))));
        Await(() => PrepareAsync(fault));
        Task member = Start(() =>
            fault is GroupFault.CommitsRefused or GroupFault.MetadataDiskHangs ? ConsumeAsync() : ShareAsync());
        try
        {
            Await(() => ProduceAsync("good"));
            Assert.True(_cluster.Settle(() => Volatile.Read(ref _done) >= 5, "deliver records"));
            _world.RunFor(TimeSpan.FromSeconds(10));
            Assert.Empty(Why());
            Strike(fault);
            Assert.Contains(Why(), finding => finding.Code == code);
            Heal();
            Assert.Empty(findings.All);
        }
        finally
        {
            _cure?.Repair();
            _isStopped = true;
            Await(() => member);
            Await(() => _tools.DisposeAsync().AsTask());
        }
    }

    private async Task PrepareAsync(GroupFault fault)
    {
        string minimum = fault == GroupFault.StateRefused ? "2" : "1";
        NewTopic[] topics =
        [
            On("__consumer_offsets", [2, 3], "min.insync.replicas", fault == GroupFault.CommitsRefused ? "2" : "1"),
            On("__share_group_state", [2, 3], "min.insync.replicas", minimum),
            On(Topic, fault == GroupFault.LeaderPaused ? [4] : [4, 5], "min.insync.replicas", "1"),
            On(DeadLetters, [6], "errors.deadletterqueue.group.enable", "true"),
        ];
        (await _tools.Admin.CreateTopicsAsync(topics)).ToList().ForEach(static result => result.ThrowIfFailed());
        (await _tools.Admin.AlterConfigsAsync(new(ConfigResourceType.Group, Group), [
            new("share.auto.offset.reset", ConfigOperation.Set, "earliest"),
            new("errors.deadletterqueue.topic.name", ConfigOperation.Set, DeadLetters),
        ])).ThrowIfFailed();

        static NewTopic On(string name, int[] replicas, string key, string value) =>
            new(name) { Assignment = [replicas], Configs = new Dictionary<string, string> { [key] = value } };
    }

    private void Strike(GroupFault fault)
    {
        SimulatedBroker Node(int id) => _cluster.Nodes[id - 1];
        if (fault is GroupFault.StateRefused or GroupFault.CommitsRefused)
        {
            Node(3).Close(SimulatedCluster.RecoversWithin);
            _cure = (RemedyKind.StartNode, 3, () => Node(3).Start());
            Await(() => ProduceAsync("good"));
            return;
        }

        if (fault == GroupFault.MetadataDiskHangs)
        {
            void Hang(TimeSpan time) =>
                Array.ForEach(["disk-probe", "quorum"], name => Node(2).Node.BlockAll(name, time));
            Hang(TimeSpan.FromHours(1));
            _cure = (RemedyKind.CheckDisk, 2, () => Hang(TimeSpan.Zero));
            _world.RunFor(TimeSpan.FromSeconds(30));
            return;
        }

        if (fault == GroupFault.LeaderPaused)
        {
            Node(4).Node.Pause();
            _cure = (RemedyKind.CheckNode, 4, Node(4).Node.Resume);
            return;
        }

        _world.Links.Cut(Node(4).Node, Node(6).Node);
        _world.Links.Cut(Node(5).Node, Node(6).Node);
        _cure = (RemedyKind.CheckNetwork, fault == GroupFault.DeadLetterHangs ? 4 : 5, _world.Links.HealAll);
        Await(() => ProduceAsync("bad"));
        _world.RunFor(TimeSpan.FromSeconds(2));
        if (fault == GroupFault.DeadLetterHangsAtNewLeader)
        {
            Node(4).Close(SimulatedCluster.RecoversWithin);
            _world.RunFor(TimeSpan.FromSeconds(2));
        }
    }

    private void Heal()
    {
        for (int round = 0; round < RoundsMax && _cure is not null; round++)
        {
            Follow(Why(), depth: 0);
        }

        Assert.True(_cure is null, "the advice does not lead to the fault");
        // Clients and brokers retry after their timeouts.
        _world.RunFor(TimeSpan.FromSeconds(60));
        Assert.Empty(Why());
        int before = Volatile.Read(ref _done);
        Await(() => ProduceAsync("good"));
        Assert.True(_cluster.Settle(() => Volatile.Read(ref _done) >= before + 5, "deliver records again"));
    }

    private void Follow(IEnumerable<HealthFinding> findings, int depth)
    {
        foreach (Remedy step in findings.SelectMany(static finding => finding.Remedies)
            .Where(static remedy => remedy.Loses is null))
        {
            if (_cure is var (kind, node, repair) && step.Kind == kind && step.Nodes.Contains(node))
            {
                _cure = null;
                repair();
            }
            else if (step is { Kind: RemedyKind.Diagnose, Topic: { } topic } && depth == 0 && _cure is not null)
            {
                Follow(Tell(Await(() => new Diagnoser(_tools).TopicAsync(topic))), depth + 1);
            }
        }
    }

    private HealthFinding[] Why()
    {
        HealthFinding[] found = Tell(Await(() => new Diagnoser(_tools).GroupAsync(Group)));
        Assert.DoesNotContain(found, static finding => Blame.Contains(finding.Code));
        return found;
    }

    private HealthFinding[] Tell(Diagnosis why)
    {
        Story.Add($"{TimeSpan.FromTicks(_world.Now.Ticks)} {why.Subject}: {string.Join("; ", why.Facts)}");
        Story.AddRange(
            why.Findings.Select(static finding => $"  {finding.Summary} / {finding.Cause} / {finding.NextStep}"));
        return [.. why.Findings.Where(static finding => finding.Severity > Severity.Info)];
    }

    private async Task ProduceAsync(string value)
    {
        await using KafkaProducer<Null, string> producer =
            new(new ProducerOptions(_machine.Options(_cluster)));
        for (int i = 0; i < 5; i++)
        {
            await producer.ProduceAsync(Topic, default, value);
        }
    }

    private async Task ShareAsync()
    {
        await using KafkaShareConsumer<Null, string> worker = new(new ShareConsumerOptions(_machine.Options(_cluster))
        {
            GroupId = Group,
            AcknowledgementMode = ShareAcknowledgementMode.Explicit,
        });
        worker.Subscribe(Topic);
        while (!_isStopped)
        {
            foreach (SharedRecord<Null, string> job in await worker.PollAsync(TimeSpan.FromSeconds(1)))
            {
                worker.Acknowledge(job, job.Record.Value == "bad" ? Acknowledgement.Reject : Acknowledgement.Accept);
                Interlocked.Increment(ref _done);
            }
        }
    }

    private async Task ConsumeAsync()
    {
        await using KafkaConsumer<Null, string> consumer = new(new ConsumerOptions(_machine.Options(_cluster))
        {
            GroupId = Group,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Subscribe(Topic);
        while (!_isStopped)
        {
            Interlocked.Add(ref _done, (await consumer.PollAsync(TimeSpan.FromSeconds(1))).Count);
        }
    }

    private T Start<T>(Func<T> work)
        where T : Task
    {
        T? started = null;
        _machine.Run(() => Volatile.Write(ref started, work()));
        SpinWait.SpinUntil(() => Volatile.Read(ref started) is not null);
        return started!;
    }

    private void Await(Func<Task> work) => Await(async () =>
    {
        await work();
        return true;
    });

    private T Await<T>(Func<Task<T>> work)
    {
        Task<T> task = Start(work);
        Assert.True(_world.RunUntil(() => task.IsCompleted, TimeSpan.FromMinutes(5)), "a call of a client hangs");
        return task.GetAwaiter().GetResult();
    }
}
