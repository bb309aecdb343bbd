using System.Reflection;
using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Registry.Tests;

/// <summary>A whole simulated node with its registry. Nodes 1 to 3 are also controllers.</summary>
internal sealed class SimulatedRegistry(SimulatedWorld world, int id, string properties)
{
    public static readonly CompressionCodecs Codecs = NativeCodecs.Create();
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private LazyRegistry? _registry;
    private ClusterGateway? _gateway;

    public SimulatedNode Machine { get; } = world.AddNode($"broker-{id}");

    public bool IsReady => Machine.IsRunning && _gateway is not null;

    /// <summary>The id of the leader of <c>_schemas</c> as this node knows it; -1 if there is none.</summary>
    public int Leader => IsReady && _gateway!.Image.Topics.TryGet("_schemas", out TopicImage? topic)
        ? SchemasTopic.PartitionOf(topic)?.Leader.Value ?? -1
        : -1;

    /// <summary>In milliseconds since 1970.</summary>
    public long Now => _gateway!.Seams.Time.UnixMilliseconds;

    /// <summary>Without one, the registry starts when a topic needs it.</summary>
    public bool HasListener { get; set; } = true;

    public List<string> Warnings { get; } = [];

    public static SimulatedRegistry[] StartCluster(SimulatedWorld world, int count, string properties = "")
    {
        SimulatedRegistry[] nodes =
            [.. Enumerable.Range(1, count).Select(id => new SimulatedRegistry(world, id, properties))];
        Revive(nodes);
        return nodes;
    }

    public static void Revive(params SimulatedRegistry[] nodes)
    {
        Array.ForEach(Array.FindAll(nodes, static node => !node.Machine.IsRunning), static node => node.Start());
        Assert.True(nodes[0].Machine.World.RunUntil(() => nodes.All(static node => node.IsReady), Patience));
    }

    public void Start()
    {
        NodeSeams seams = Machine.Start();
        new StorageFormatter(seams.Disk, seams.Entropy, seams.Time).Format(new FormatOptions
        {
            ClusterId = "MkU3OEVBNTcwNTJENDM2Qk",
            NodeId = id,
            Directories = ["/data"],
            MetadataDirectory = "/data",
            IsController = id <= 3,
            HasStaticVoters = true,
            IgnoreFormatted = true,
        });
        NodeConfigurationResult configured = NodeConfiguration.Parse(PropertiesFile.Parse($"""
            process.roles=broker{(id <= 3 ? ",controller" : "")}
            node.id={id}
            listeners=PLAINTEXT://10.0.0.{id}:9092{(id <= 3 ? $",CONTROLLER://10.0.0.{id}:9093" : "")}
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@10.0.0.1:9093,2@10.0.0.2:9093,3@10.0.0.3:9093
            log.dirs=/data
            offsets.topic.num.partitions=1
            replica.lag.time.max.ms=3000
            log.roll.ms=2000
            log.cleaner.backoff.ms=1000
            log.cleaner.min.cleanable.ratio=0.01
            log.cleaner.delete.retention.ms=10000
            log.cleaner.io.buffer.size=32768
            {properties}
            """));
        Assert.Empty(configured.Problems);
        BrokerNode? node = null;
        (_gateway, _registry) = (null, new LazyRegistry(() => node!, static _ => { }, Warnings.Add));
        node = new(configured.Configuration!, seams, Codecs, DispatchProxy.Create<IBrokerEvents, NoLog>())
        {
            SchemaValidator = _registry,
        };
        node.Open(
            () =>
            {
                _gateway = node.CreateGateway("client");
                _ = HasListener ? _registry.Value : null;
            },
            Assert.Fail);
    }

    public void Submit(string line, string body, Action<RegistryResponse> respond)
    {
        RegistryRequest request = Request(line, body);
        if (_registry!.Value.TryRespondAtOnce(request) is { } response)
        {
            respond(response);
        }
        else
        {
            _registry.Value.Submit(request, respond);
        }
    }

    public RegistryResponse Call(string line, string body = "") =>
        Await<RegistryResponse>(done => Submit(line, body, done));

    public RegistryResponse Register(string subject, int number) =>
        Call($"POST /subjects/{subject}/versions", Body(Numbered(number)));

    /// <summary>Sends a request of Kafka's protocol to this node.</summary>
    public T Send<T>(IApiMessage request)
        where T : class, IMessage<T>, new() =>
        Await<T>(done => _gateway!.Mailbox.Post(new ActionItem(() => _gateway.Send(new(id), request, done))));

    private T Await<T>(Action<Action<T?>> start)
        where T : class
    {
        T? result = null;
        start(response => result = response);
        Assert.True(world.RunUntil(() => result is not null, Patience));
        return result!;
    }

#pragma warning disable CA1852 // The runtime derives from it.
    internal class NoLog : DispatchProxy
#pragma warning restore CA1852
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.ReturnType == typeof(bool) ? false : null;
    }
}
