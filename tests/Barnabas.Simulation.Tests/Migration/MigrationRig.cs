using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Real controllers, a simulated ensemble with the tree of a cluster, and its scripted brokers.</summary>
internal sealed class MigrationRig : MigratingQuorum
{
    public const string State = "/brokers/topics/prices/partitions/0/state";

    // The scripted brokers answer no pings, which must not count as their death.
    private const string Properties = """
        barnabas.death.detection.enable=false
        broker.session.timeout.ms=4000
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        """;

    public MigrationRig(int controllers = 1, ulong seed = 1, string release = "3.9")
        : this(new SimulatedWorld(seed), controllers, release)
    {
    }

    private MigrationRig(SimulatedWorld world, int controllers, string release)
        : base(world, new SimulatedEnsemble(world, servers: 1), 1, controllers, release, Properties)
    {
        Brokers = [new(this, 11), new(this, 12)];
        Brokers.ForEach(static broker => broker.Listen());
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

    public EnsembleStore Store => Ensemble.Store;

    public List<ScriptedBroker> Brokers { get; }

    public ControllerZnode? Owner => ControllerZnode.Decode(Store.Get(ZnodePaths.Controller)?.Data).Value;

    public PartitionStateZnode StoredState => PartitionStateZnode.Decode(State, Store.Get(State)!.Data).Value!;

    public int StoredEpoch => ControllerEpochZnode.Decode(Store.Get(ZnodePaths.ControllerEpoch)!.Data).Value!.Epoch;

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

    public static CreateTopicsRequest NewTopic(string name) => new()
    {
        Topics = [new() { Name = name, NumPartitions = 2, ReplicationFactor = 1 }],
    };

    public void CreateTopic(string name) => Assert.Contains(
        (ErrorCode)Ask<CreateTopicsResponse>(NewTopic(name), 7, static told => told.Topics[0].ErrorCode)
            .Topics[0].ErrorCode,
        (ErrorCode[])[ErrorCode.None, ErrorCode.TopicAlreadyExists]);
}
