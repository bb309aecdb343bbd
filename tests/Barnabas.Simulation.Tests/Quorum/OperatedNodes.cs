using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>A small cluster with static voters, and what an operator does to it, step by step.</summary>
internal sealed class OperatedNodes
{
    public const string MetadataFolder = SimulatedBroker.FirstDirectory + "/__cluster_metadata-0";

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    private readonly IReactor _reactor;

    /// <param name="voters">The first nodes are voters, the others only brokers.</param>
    public OperatedNodes(int count, int voters, string properties = "", int directories = 1)
    {
        for (int id = 1; id <= count; id++)
        {
            All.Add(new SimulatedBroker(World, properties, directories, new ClusterPlace
            {
                Id = id,
                Quorum = VotersLine([.. Enumerable.Range(1, voters)]),
                Roles = id <= voters ? ProcessRoles.Broker | ProcessRoles.Controller : ProcessRoles.Broker,
            }));
        }

        NodeSeams client = World.AddNode("client").Start();
        (_reactor, Time) = (client.Network.Reactors[0], client.Time);
    }

    public SimulatedWorld World { get; } = new(1);

    public List<SimulatedBroker> All { get; } = [];

    public TimeProvider Time { get; }

    public SimulatedBroker this[int id] => All[id - 1];

    public static string VotersLine(params int[] ids) =>
        $"controller.quorum.voters={string.Join(',', ids.Select(static id => $"{id}@10.0.0.{id}:9093"))}";

    /// <summary>Starts those that are down, and waits until all of them are ready.</summary>
    public void Run(params int[] ids)
    {
        Start(ids);
        Assert.True(World.RunUntil(() => ids.All(id => this[id].IsReady), Patience), ToString());
        World.RunFor(TimeSpan.FromSeconds(1));
    }

    public void Start(params int[] ids)
    {
        foreach (int id in ids.Where(id => !this[id].Node.IsRunning))
        {
            this[id].Start();
        }
    }

    public void Kill(params int[] ids) => Array.ForEach(ids, id => this[id].Stop(SimulatedEnd.Kill));

    /// <summary>Starts a node that must give up, and returns its reason.</summary>
    public string Refusal(int id)
    {
        try
        {
            Start(id);
        }
        catch (LogDirectoryException refusal)
        {
            Kill(id);
            return refusal.Message;
        }

        Assert.True(World.RunUntil(() => this[id].Failure is not null, Patience), ToString());
        Assert.True(this[id].Close(Patience));
        return this[id].Failure!;
    }

    /// <summary>Gives a stopped node a new first disk, and formats it.</summary>
    public void ReplaceDisk(int id)
    {
        this[id].Node.Disk.Restore(SimulatedBroker.FirstDirectory, null);
        this[id].Format(null);
    }

    /// <summary>What the message about a contradiction tells the operator.</summary>
    public void DiscardMetadata(int id)
    {
        this[id].Node.Disk.DeleteDirectory(MetadataFolder);
        foreach (string directory in this[id].Directories)
        {
            this[id].Node.Disk.DeleteFile($"{directory}/barnabas-applied-metadata");
        }
    }

    /// <summary>The folders of a topic on a node, also those that were set aside.</summary>
    public List<string> Folders(int id, string topic) =>
    [
        .. this[id].Directories.Where(this[id].Node.Disk.DirectoryExists).SelectMany(this[id].Node.Disk.List)
            .Where(name => name.StartsWith($"{topic}-", StringComparison.Ordinal)).Order(StringComparer.Ordinal),
    ];

    public bool Knows(int id, string topic) => this[id].Image.Topics.TryGet(topic, out _);

    public bool HasSaid(int id, string text) =>
        this[id].Events.Exists(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Creates a topic through its first replica.</summary>
    public void Create(string name, List<int> replicas, int partitions = 1, params (string Key, string Value)[] configs)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = name, NumPartitions = -1, ReplicationFactor = -1 };
        for (int number = 0; number < partitions; number++)
        {
            topic.Assignments.Add(new() { PartitionIndex = number, BrokerIds = replicas });
        }

        foreach ((string key, string value) in configs)
        {
            topic.Configs.Add(new() { Name = key, Value = value });
        }

        CreateTopicsRequest request = new() { TimeoutMs = 5000, Topics = [topic] };
        Assert.Equal(0, Ask<CreateTopicsResponse>(replicas[0], request, 7).Topics[0].ErrorCode);
        World.RunFor(TimeSpan.FromSeconds(1));
    }

    public TResponse Ask<TResponse>(int id, IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new()
    {
        SimulatedClient client = new(_reactor, this[id].Address, "client", new Findings(World));
        TResponse? answer = null;
        _reactor.Post(new Turn(() => client.Send<TResponse>(request, version, told => answer = told)));
        Assert.True(World.RunUntil(() => answer is not null, Patience), ToString());
        return answer!;
    }

    public override string ToString() =>
        string.Join('\n', All.Select(static node => $"{node.Id}: {node.Failure} {string.Join(" | ", node.Events)}"));
}
