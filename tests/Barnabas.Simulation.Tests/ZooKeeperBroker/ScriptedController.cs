using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Holds <c>/controller</c>, and says of one partition what a test tells it to. Like Apache Kafka's controller, it
/// never asks what a log contains.
/// </summary>
internal sealed class ScriptedController
{
    private const int Id = 99;

    private readonly BrokerRig _rig;
    private readonly List<int> _replicas;

    /// <param name="running">The brokers to start; null for all.</param>
    public ScriptedController(BrokerRig rig, List<int>? running = null)
    {
        _rig = rig;
        _replicas = [.. rig.Brokers.Select(static broker => broker.Id)];
        rig.Tree.Put("/controller", $$"""{"version":2,"brokerid":{{Id}},"timestamp":"1","kraftControllerEpoch":-1}""");
        rig.Tree.Put("/controller_epoch", "5");
        (running ?? _replicas).ForEach(Start);
    }

    public int Epoch { get; set; } = 5;

    public Uuid TopicId { get; set; } = new(7, 7);

    /// <summary>Sent with each request, like the <see cref="Sequence"/>. Apache Kafka sends neither.</summary>
    public long ChannelId { get; set; }

    public long Sequence { get; set; }

    public int Leader { get; private set; } = -1;

    public int LeaderEpoch { get; set; } = -1;

    public List<int> Isr { get; private set; } = [];

    public List<int> Offline { get; init; } = [];

    /// <summary>As Apache Kafka's quorum does in dual write.</summary>
    public bool ListsStopped { get; set; }

    private int PartitionEpoch => _rig.Tree.Get(StatePath)?.Stat.Version ?? 0;

    private static string StatePath => $"/brokers/topics/{BrokerRig.Topic}/partitions/0/state";

    private IEnumerable<int> Running => _replicas.Where(id => _rig[id].Node.IsRunning);

    private IEnumerable<int> Listed => ListsStopped ? _replicas : Running;

    /// <summary>Starts a broker, and tells it and the others that it is alive.</summary>
    public void Start(int broker)
    {
        long before = _rig.EpochOf(broker);
        _rig[broker].Start();
        _rig.Await(() => _rig.EpochOf(broker) > before, seconds: 60);
        Running.ToList().ForEach(id => Assert.Equal(ErrorCode.None, Update(id)));
    }

    /// <summary>Writes a state with the next leader epoch.</summary>
    public void Write(int leader, params List<int> isr)
    {
        (Leader, Isr) = (leader, isr);
        LeaderEpoch++;
        _rig.Tree.Put(
            $"/brokers/topics/{BrokerRig.Topic}",
            $$"""{"version":3,"topic_id":"{{TopicId}}","partitions":{"0":[{{string.Join(',', _replicas)}}]} }""");
        _rig.Tree.Put(StatePath, $$"""
            {"version":1,"controller_epoch":5,"leader":{{leader}},"leader_epoch":{{LeaderEpoch}},
             "isr":[{{string.Join(',', isr)}}]}
            """);
    }

    /// <summary>Writes a state and tells the running brokers. Returns their errors.</summary>
    public List<ErrorCode> Elect(int leader, params List<int> isr)
    {
        Write(leader, isr);
        List<ErrorCode> errors = [.. Running.Select(id => Order(id))];
        Running.ToList().ForEach(id => Update(id));
        return errors;
    }

    /// <summary>LeaderAndIsr. Returns the error of the request, or else of the partition.</summary>
    public ErrorCode Order(int broker, long? brokerEpoch = null)
    {
        LeaderAndIsrRequest.LeaderAndIsrPartitionState state = new()
        {
            Leader = Leader,
            LeaderEpoch = LeaderEpoch,
            PartitionEpoch = PartitionEpoch,
            Isr = Isr,
            Replicas = _replicas,
        };
        LeaderAndIsrRequest request = new()
        {
            ControllerId = Id,
            ControllerEpoch = Epoch,
            ChannelId = ChannelId,
            Sequence = Sequence,
            BrokerEpoch = brokerEpoch ?? _rig.EpochOf(broker),
            TopicStates = [new() { TopicName = BrokerRig.Topic, TopicId = TopicId, PartitionStates = [state] }],
        };
        LeaderAndIsrResponse response = _rig.Ask<LeaderAndIsrResponse>(broker, request, 7);
        return (ErrorCode)(response.ErrorCode != 0
            ? response.ErrorCode
            : response.Topics[0].PartitionErrors[0].ErrorCode);
    }

    /// <summary>UpdateMetadata.</summary>
    public ErrorCode Update(int broker, int? leader = null)
    {
        UpdateMetadataRequest request = new()
        {
            ControllerId = Id,
            ControllerEpoch = Epoch,
            ChannelId = ChannelId,
            Sequence = Sequence,
            BrokerEpoch = _rig.EpochOf(broker),
            LiveBrokers = [.. Listed.Select(id => new UpdateMetadataRequest.UpdateMetadataBroker
            {
                Id = id,
                Endpoints =
                    [new() { Listener = "PLAINTEXT", Host = $"{_rig[id].Node.Address}", Port = SimulatedBroker.Port }],
            })],
        };
        if (LeaderEpoch >= 0)
        {
            UpdateMetadataRequest.UpdateMetadataPartitionState state = new()
            {
                Leader = leader ?? Leader,
                LeaderEpoch = LeaderEpoch,
                ZkVersion = PartitionEpoch,
                Isr = Isr,
                Replicas = _replicas,
                OfflineReplicas = Offline,
            };
            request.TopicStates = [new() { TopicName = BrokerRig.Topic, TopicId = TopicId, PartitionStates = [state] }];
        }

        return (ErrorCode)_rig.Ask<UpdateMetadataResponse>(broker, request, 8).ErrorCode;
    }

    /// <summary>StopReplica.</summary>
    public ErrorCode Stop(int broker, int leaderEpoch, bool deletes)
    {
        StopReplicaRequest request =
            new() { ControllerId = Id, ControllerEpoch = Epoch, ChannelId = ChannelId, Sequence = Sequence };
        request.TopicStates.Add(new()
        {
            TopicName = BrokerRig.Topic,
            PartitionStates = [new() { LeaderEpoch = leaderEpoch, DeletePartition = deletes }],
        });
        StopReplicaResponse response = _rig.Ask<StopReplicaResponse>(broker, request, 4);
        return (ErrorCode)(response.ErrorCode != 0 ? response.ErrorCode : response.PartitionErrors[0].ErrorCode);
    }
}
