using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;
using Barnabas.Records;
using Barnabas.Simulation;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

/// <summary>One life of a node's metadata part, in a simulated world, on the disk it is given.</summary>
internal sealed class QuorumNode : IMetadataSubscriber
{
    public const string ClusterId = "MkU3OEVBNTcwNTJENDM2Qk";
    public const int NodeId = 1;

    private readonly SimulatedWorld _world;

    private QuorumNode(SimulatedWorld world, NodeSeams seams, string directory, MetadataQuorumOptions options)
    {
        _world = world;
        var codecs = new CompressionCodecs();
        var scratch = new RecordScratchPool(1, 1024 * 1024);
        var services = new LogServices(
            seams.Disk, seams.Entropy, new RecordBatchValidator(codecs, scratch), codecs, scratch);
        Directories = LogDirectories.Open(new LogDirectoriesOptions([directory], NodeId), services);
        var workspaces = new ReactorWorkspaces(seams.Network.Reactors, seams.Network.Reactors[0]);
        var network = new PeerNetwork(seams, workspaces, new PeerOptions());
        Quorum = new MetadataQuorum(options, seams, Directories.All[0], new QuorumConfigs(), network);
        Quorum.Failed = failure => Failure = failure;
        Quorum.RoomChanged = lack => Room.Add(lack is null ? "room" : "full");
        Quorum.Subscribe(this);
        BrokerRegistrationRequest registration = Registration(NodeId, Uuid.Random(seams.Entropy));
        registration.PreviousBrokerEpoch = Directories.All[0].IntactBrokerEpoch;
        registration.LogDirs = [Directories.All[0].Id];
        Lease = new BrokerLease(
            Quorum, Quorum.Mailbox, () => Quorum.Image.Offset, registration, TimeSpan.FromSeconds(2));
    }

    public MetadataQuorum Quorum { get; }

    public BrokerLease Lease { get; }

    public Exception? Failure { get; private set; }

    /// <summary>What was said of the room for the log, oldest first.</summary>
    public List<string> Room { get; } = [];

    public int Published { get; private set; }

    public MetadataImage Image => Quorum.Image;

    public LogDirectories Directories { get; }

    public Uuid DirectoryId => Directories.All[0].Id;

    public static MetadataQuorumOptions Options(bool isStatic = true) => new()
    {
        Controller = new ControllerOptions { ClusterId = ClusterId, NodeId = new BrokerId(NodeId) },
        StaticVoters = isStatic ? VoterSet.ParseStatic("1@localhost:19393", "CONTROLLER") : null,
    };

    public static FormatOptions Format(string directory, bool isStatic = true, string? release = null) => new()
    {
        ClusterId = ClusterId,
        NodeId = NodeId,
        Directories = [directory],
        MetadataDirectory = directory,
        IsController = true,
        HasStaticVoters = isStatic,
        InitialControllers = isStatic
            ? null
            : VoterSet.ParseDynamic("1@localhost:19393:JEXY6aqzQY-32P5TStzaFg", "CONTROLLER"),
        ReleaseVersion = release,
        ScramCredentials = ["SCRAM-SHA-256=[name=alice,password=alice-secret]"],
    };

    /// <summary>Starts and waits until the broker is unfenced.</summary>
    public static QuorumNode Start(
        SimulatedWorld world, NodeSeams seams, string directory, MetadataQuorumOptions? options = null)
    {
        var node = new QuorumNode(world, seams, directory, options ?? Options());
        ErrorCode refusal = ErrorCode.None;
        node.Lease.Refused = error => refusal = error;
        node.Quorum.Subscribe(node.Lease);
        node.Quorum.WhenCaughtUp(() =>
        {
            node.Lease.Start();
            node.Lease.MarkReady();
        });
        node.Quorum.Start();
        world.RunUntil(() => node.Failure is not null || !node.Lease.IsFenced, TimeSpan.FromSeconds(30));
        Assert.Null(node.Failure);
        Assert.False(node.Lease.IsFenced, $"refused: {refusal}");
        node.Follow();
        return node;
    }

    public void Apply(MetadataImage image, MetadataDelta delta) => Published++;

    public T Run<T>(T command)
        where T : ControllerCommand
    {
        RunTogether([command]);
        return command;
    }

    /// <summary>Submits all of them before the first is decided.</summary>
    public void RunTogether(IReadOnlyList<ControllerCommand> commands)
    {
        Done[] done = [.. commands.Select(static _ => new Done())];
        for (int i = 0; i < done.Length; i++)
        {
            Quorum.Submit(commands[i], done[i], Quorum.Mailbox);
        }

        Assert.True(_world.RunUntil(() => done.All(static item => item.HasRun), TimeSpan.FromSeconds(10)));
        Follow();
    }

    public CreateTopicsResponse.CreatableTopicResult CreateTopic(string name, int partitions = 1)
    {
        var request = new CreateTopicsRequest();
        request.Topics.Add(new() { Name = name, NumPartitions = partitions, ReplicationFactor = 1 });
        return Run(new CreateTopicsCommand(request)).Response.Topics[0];
    }

    /// <summary>Looks at the quorum from its own mailbox.</summary>
    public T Ask<T>(Func<QuorumMember, MonotonicTime, T> question)
    {
        T? answer = default;
        bool isAnswered = false;
        Quorum.Query(
            (member, now) =>
            {
                answer = question(member, now);
                isAnswered = true;
            },
            static () => throw new InvalidOperationException("The quorum does not answer."));
        Assert.True(_world.RunUntil(() => isAnswered, TimeSpan.FromSeconds(10)));
        return answer!;
    }

    public void OnMailbox(Action action) => Quorum.Mailbox.Post(new Act(action));

    /// <summary>An orderly end: the broker leaves, the quorum stops, the directory is closed.</summary>
    public void Shutdown()
    {
        OnMailbox(Lease.Leave);
        Assert.True(_world.RunUntil(() => Lease.MayStop, TimeSpan.FromSeconds(10)));
        Quorum.Stop();
        _world.RunFor(TimeSpan.FromSeconds(1));
        foreach (LogDirectory directory in Directories.All)
        {
            directory.Close(Lease.Epoch);
            directory.Dispose();
        }
    }

    /// <param name="incarnation">Also the id of the only log directory unless the caller changes that.</param>
    public static BrokerRegistrationRequest Registration(int id, Uuid incarnation)
    {
        var request = new BrokerRegistrationRequest
        {
            BrokerId = id,
            ClusterId = ClusterId,
            IncarnationId = incarnation,
            LogDirs = [incarnation],
        };
        request.Listeners.Add(new() { Name = "PLAINTEXT", Host = "localhost", Port = 19392 });
        foreach ((string name, VersionRange range) in Feature.SupportedByThisSoftware())
        {
            request.Features.Add(new()
            {
                Name = name,
                MinSupportedVersion = range.Min,
                MaxSupportedVersion = range.Max,
            });
        }

        return request;
    }

    /// <summary>Waits until <see cref="Image"/> has all that is committed.</summary>
    private void Follow()
    {
        bool isApplied = false;
        Quorum.WhenApplied(() => isApplied = true);
        Assert.True(_world.RunUntil(() => isApplied, TimeSpan.FromSeconds(10)));
    }

    private sealed class Done : WorkItem
    {
        public bool HasRun { get; private set; }

        public override void Run() => HasRun = true;
    }

    private sealed class Act(Action action) : WorkItem
    {
        public override void Run() => action();
    }
}
