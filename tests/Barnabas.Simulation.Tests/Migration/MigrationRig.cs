using System.Net;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Real controllers, a simulated ensemble with the tree of a cluster, and its scripted brokers.</summary>
internal sealed class MigrationRig
{
    public const string State = "/brokers/topics/prices/partitions/0/state";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly Dictionary<(string, IPEndPoint), SimulatedClient> _clients = [];
    private readonly IReactor _reactor;

    public MigrationRig(int controllers = 1, ulong seed = 1, string release = "3.9")
    {
        World = new SimulatedWorld(seed);
        string voters = OperatedNodes.VotersLine([.. Enumerable.Range(1, controllers)]);
        // The scripted brokers do not listen, which must not count as their death.
        const string Properties = "barnabas.death.detection.enable=false\nbroker.session.timeout.ms=4000";
        for (int id = 1; id <= controllers; id++)
        {
            ClusterPlace place = new() { Id = id, Quorum = voters, Roles = ProcessRoles.Controller, Release = release };
            Controllers.Add(new SimulatedBroker(World, Properties, place: place));
        }

        Ensemble = new SimulatedEnsemble(World, servers: 1);
        SimulatedNode client = World.AddNode("client");
        (_reactor, ClientAddress) = (client.Start().Network.Reactors[0], client.Address);
        Brokers = [new(this, 11), new(this, 12)];
        SetFlag(true);
        Store.Put(ZnodePaths.ClusterId, $$"""{"version":"1","id":"{{SimulatedBroker.ClusterId}}"}""");
        Store.Put(ZnodePaths.ControllerEpoch, "3");
        ElectBroker();
        Store.Put("/brokers/ids/11", """{"endpoints":["PLAINTEXT://a:1"]}""");
        Store.Put("/brokers/ids/12", """{"endpoints":["PLAINTEXT://b:1"]}""");
        Store.Put("/brokers/topics/prices", """{"topic_id":"cHJpY2VzLXRvcGljLWlkMQ","partitions":{"0":[11,12]}}""");
        Store.Put(State, """{"leader":11,"leader_epoch":5,"controller_epoch":3,"isr":[11,12]}""");
        Store.Put("/config/topics/prices", """{"version":1,"config":{"retention.ms":"5000"}}""");
        Store.Put("/config/users/<default>", """{"version":1,"config":{"producer_byte_rate":"7"}}""");
    }

    public SimulatedWorld World { get; }

    public SimulatedEnsemble Ensemble { get; }

    public EnsembleStore Store => Ensemble.Store;

    public List<SimulatedBroker> Controllers { get; } = [];

    public List<ScriptedBroker> Brokers { get; }

    public IPAddress ClientAddress { get; }

    /// <summary>The index of the controller that has last answered as the active one.</summary>
    public int Active { get; private set; }

    public MetadataImage Image => Controllers[Active].Image;

    public ControllerZnode? Owner => ControllerZnode.Decode(Store.Get(ZnodePaths.Controller)?.Data).Value;

    public PartitionStateZnode StoredState => PartitionStateZnode.Decode(State, Store.Get(State)!.Data).Value!;

    public int StoredEpoch => ControllerEpochZnode.Decode(Store.Get(ZnodePaths.ControllerEpoch)!.Data).Value!.Epoch;

    public IPEndPoint AddressOf(int index) => new(Controllers[index].Node.Address, 9093);

    /// <summary>For the next start of each controller.</summary>
    public void SetFlag(bool migrates) => Controllers.ForEach(node => node.Quorum = node.Place.Quorum
        + (migrates ? $"\n{MigrationRules.Flag}=true\nzookeeper.connect={Ensemble.Connect}" : ""));

    /// <summary>What a broker in ZooKeeper mode does when there is no <c>/controller</c>.</summary>
    public void ElectBroker()
    {
        Store.Put(ZnodePaths.ControllerEpoch, $"{StoredEpoch + 1}");
        Store.Put(ZnodePaths.Controller, """{"version":2,"brokerid":11,"kraftControllerEpoch":-1}""");
    }

    public MigrationRig Start()
    {
        Controllers.ForEach(static node => node.Start());
        Brokers.ForEach(static broker => broker.Start());
        return this;
    }

    public MigrationRig InDualWrite()
    {
        Start().WaitFor(MigrationPhases.DualWrite);
        return this;
    }

    public void Until(Func<bool> condition) => Assert.True(World.RunUntil(condition, Patience), ToString());

    /// <summary>Waits for a phase, and for a finding with a text if one is given.</summary>
    public UpdateFeaturesResponse WaitFor(string phase, string? finding = null)
    {
        MonotonicTime deadline = World.Now + Patience;
        while (true)
        {
            UpdateFeaturesResponse status = Ask(MigrationAction.Status);
            if (status.MigrationPhase == phase && (finding is null || FindingsOf(status).Contains(finding)))
            {
                return status;
            }

            Assert.True(World.Now < deadline, $"{status.MigrationPhase}: {FindingsOf(status)}\n{this}");
            World.RunFor(TimeSpan.FromMilliseconds(500));
        }
    }

    public static string FindingsOf(UpdateFeaturesResponse status) =>
        string.Join('\n', status.Findings.Select(static finding => $"{finding.Subject}: {finding.Text}"));

    public UpdateFeaturesResponse Ask(MigrationAction action) => Ask<UpdateFeaturesResponse>(
        new UpdateFeaturesRequest { MigrationAction = (sbyte)action }, 1, static response => response.ErrorCode);

    /// <summary>Asks the controllers in turn until one is active.</summary>
    public TResponse Ask<TResponse>(IApiMessage request, short version, Func<TResponse, short> errorOf)
        where TResponse : class, IMessage<TResponse>, new()
    {
        for (MonotonicTime deadline = World.Now + Patience; ; Active = (Active + 1) % Controllers.Count)
        {
            if (AskOnce<TResponse>(request, version) is { } answer && errorOf(answer) != (short)ErrorCode.NotController)
            {
                return answer;
            }

            Assert.True(World.Now < deadline, ToString());
            World.RunFor(TimeSpan.FromMilliseconds(100));
        }
    }

    public TResponse? AskOnce<TResponse>(IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new()
    {
        List<TResponse?> answers = [];
        Send<TResponse>("operator", AddressOf(Active), request, version, answers.Add);
        Until(() => answers.Count > 0);
        return answers[0];
    }

    public void Send<TResponse>(string from, IPEndPoint to, IApiMessage request, short version, Action<TResponse?> then)
        where TResponse : class, IMessage<TResponse>, new()
    {
        if (!_clients.TryGetValue((from, to), out SimulatedClient? client))
        {
            _clients[(from, to)] = client = new SimulatedClient(_reactor, to, from, new Findings(World));
        }

        _reactor.Post(new Turn(() => client.Send(request, version, then)));
    }

    public static CreateTopicsRequest NewTopic(string name) => new()
    {
        Topics = [new() { Name = name, NumPartitions = 2, ReplicationFactor = 1 }],
    };

    public void CreateTopic(string name) => Assert.Contains(
        (ErrorCode)Ask<CreateTopicsResponse>(NewTopic(name), 7, static told => told.Topics[0].ErrorCode)
            .Topics[0].ErrorCode,
        (ErrorCode[])[ErrorCode.None, ErrorCode.TopicAlreadyExists]);

    /// <summary>Sets a key, or removes it with null.</summary>
    public void Configure(ConfigResourceType type, string name, string key, string? value)
    {
        IncrementalAlterConfigsRequest.AlterableConfig change =
            new() { Name = key, Value = value, ConfigOperation = (sbyte)(value is null ? 1 : 0) };
        IncrementalAlterConfigsRequest request = new()
        {
            Resources = [new() { ResourceType = (sbyte)type, ResourceName = name, Configs = [change] }],
        };
        Assert.Equal(
            0,
            Ask<IncrementalAlterConfigsResponse>(request, 1, static told => told.Responses[0].ErrorCode)
                .Responses[0].ErrorCode);
    }

    public void AssertSameMetadata()
    {
        WaitFor(MigrationPhases.DualWrite);
        UpdateFeaturesResponse comparison = Ask(MigrationAction.Compare);
        Assert.Equal((0, ""), (comparison.ErrorCode, FindingsOf(comparison)));
    }

    public override string ToString() => string.Join(
        '\n', Controllers.Select(static node => $"{node.Id}: {node.Failure} {string.Join("\n  ", node.Events)}"));
}
