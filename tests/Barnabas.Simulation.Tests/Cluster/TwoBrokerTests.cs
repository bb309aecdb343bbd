using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>Two brokers in the racks a and b; the first one is also the controller.</summary>
public sealed class TwoBrokerTests
{
    private const sbyte Broker = 4;

    private readonly SimulatedWorld _world = new(1);
    private readonly SimulatedBroker[] _brokers;
    private readonly SimulatedClient[] _clients;
    private readonly TimeProvider _time;
    private TimeProvider _leaderTime = null!;

    public TwoBrokerTests()
    {
        const string Properties = """
            log.retention.check.interval.ms=1000
            producer.id.expiration.check.interval.ms=1000
            replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector

            """;
        ClusterPlace second = ClusterPlace.Alone with { Id = 2, Roles = ProcessRoles.Broker };
        _brokers =
        [
            new(_world, Properties + "broker.rack=a\n"),
            new(_world, Properties + "broker.rack=b\n", place: second),
        ];
        _brokers[0].Start(seams => _leaderTime = seams.Time);
        _brokers[1].Start();
        Assert.True(_world.RunUntil(
            () => Array.TrueForAll(_brokers, static broker => broker.IsReady), TimeSpan.FromSeconds(30)));
        NodeSeams client = _world.AddNode("client").Start();
        _time = client.Time;
        Findings findings = new(_world);
        _clients = Array.ConvertAll(_brokers, broker => new SimulatedClient(
            client.Network.Reactors[0], broker.Address, $"client-{broker.Id}", findings));
    }

    [Fact]
    public void A_default_that_the_broker_of_the_request_hides_deletes_no_records_of_others()
    {
        CreateTopic(partitions: 1, replicas: [2]);
        Assert.Equal(ErrorCode.None, Produce(leader: 2, partition: 0));
        Assert.Equal(ErrorCode.None, Configure("1", "log.retention.ms", "3600000"));
        Configure("", "log.retention.ms", "0");
        _world.RunFor(TimeSpan.FromMinutes(1));

        ListOffsetsRequest earliest = new() { ReplicaId = -1 };
        earliest.Topics.Add(new() { Name = "t", Partitions = [new() { Timestamp = -2, CurrentLeaderEpoch = -1 }] });
        Assert.Equal(0, Ask<ListOffsetsResponse>(2, earliest, 6).Topics[0].Partitions[0].Offset);
    }

    [Fact]
    public void Each_fetch_of_an_idle_partition_names_the_replica_in_the_rack_of_the_consumer()
    {
        CreateTopic(partitions: 1, replicas: [1, 2]);
        _world.RunFor(TimeSpan.FromSeconds(5));
        FetchRequest request = new()
        {
            ReplicaId = -1,
            MaxWaitMs = 500,
            MinBytes = 1,
            MaxBytes = 1000,
            RackId = "b",
            SessionEpoch = 0,
        };
        request.Topics.Add(new()
        {
            Topic = "t",
            Partitions = [new() { CurrentLeaderEpoch = -1, LastFetchedEpoch = -1 }],
        });
        FetchResponse full = Ask<FetchResponse>(1, request, 12);
        Assert.Equal(2, full.Responses[0].Partitions[0].PreferredReadReplica);

        request.Topics.Clear();
        request.SessionId = full.SessionId;
        for (request.SessionEpoch = 1; request.SessionEpoch < 4; request.SessionEpoch++)
        {
            FetchResponse incremental = Ask<FetchResponse>(1, request, 12);
            Assert.Equal(2, Assert.Single(incremental.Responses).Partitions[0].PreferredReadReplica);
        }
    }

    [Fact]
    public void A_follower_that_was_idle_for_long_has_its_whole_time_to_catch_up()
    {
        CreateTopic(partitions: 20, replicas: [1, 2]);
        _world.RunFor(TimeSpan.FromMinutes(2));
        long Read() => _brokers[0].Traffic.AllTopics[TopicCount.Fetches] - _brokers[0].Traffic.FetchesSkipped.Value;
        long read = Read();
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(read, Read());

        Partition led = _brokers[0].Gauges.Partitions.First(static partition => partition.Id.Topic == "t");
        byte[] batch = Values.ToBatch(new RecordBatchBuilder(SimulatedBroker.Codecs, 4096), new(), [1], _time);
        MonotonicTime now = _leaderTime.Monotonic;
        AppendResult appended = led.AppendAsLeader(batch, AppendOrigin.Client, true, _time.UnixMilliseconds);
        Assert.Equal(ErrorCode.None, appended.Error);
        Assert.Null(led.Leader.CheckIsr(now + TimeSpan.FromSeconds(29)));
        Assert.NotNull(led.Leader.CheckIsr(now + TimeSpan.FromSeconds(31)));
    }

    /// <summary>If the leader died before, a lone successor could not serve the last records.</summary>
    [Fact]
    public void A_follower_learns_the_high_watermark_soon_after_the_acknowledgement()
    {
        CreateTopic(partitions: 1, replicas: [1, 2]);
        Partition follower = _brokers[1].Gauges.Partitions.First(static partition => partition.Id.Topic == "t");

        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0));

        Assert.True(_world.RunUntil(() => follower.Log.HighWatermark.Value == 1, TimeSpan.FromMilliseconds(25)));
    }

    [Fact]
    public void The_number_of_fetchers_can_change_at_run_time()
    {
        const int Partitions = 8;
        CreateTopic(Partitions, replicas: [1, 2]);
        _world.RunFor(TimeSpan.FromSeconds(5));
        long before = _brokers[0].OpenConnections;
        foreach (string number in (string[])["4", "2"])
        {
            Assert.Equal(ErrorCode.None, Configure("", "num.replica.fetchers", number));
            _world.RunFor(TimeSpan.FromSeconds(5));
            Assert.True(_brokers[0].OpenConnections >= before + 3);
            for (int partition = 0; partition < Partitions; partition++)
            {
                // Waits for the follower.
                Assert.Equal(ErrorCode.None, Produce(leader: 1, partition));
            }
        }
    }

    [Fact]
    public void The_time_after_which_producers_are_forgotten_can_change_at_run_time()
    {
        CreateTopic(partitions: 1, replicas: [1]);
        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0, new ProducerIdAndEpoch(5, 0)));
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(1, CountProducers());
        Assert.Equal(ErrorCode.None, Configure("", "producer.id.expiration.ms", "2000"));
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(0, CountProducers());
    }

    /// <summary>KAFKA-15591: the retries of the first batch would be out of order for ever.</summary>
    [Fact]
    public void The_second_batch_does_not_overtake_a_first_one_that_came_before_the_topic()
    {
        ProducerIdAndEpoch producer = new(5, 0);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Produce(leader: 2, partition: 0, producer, sequence: 0));
        CreateTopic(partitions: 1, replicas: [2]);

        Assert.True(Produce(leader: 2, partition: 0, producer, sequence: 1).IsRetriable());
        Assert.Equal(ErrorCode.None, Produce(leader: 2, partition: 0, producer, sequence: 0));
        Assert.Equal(ErrorCode.None, Produce(leader: 2, partition: 0, producer, sequence: 1));
    }

    [Fact]
    public void The_second_batch_does_not_overtake_a_first_one_that_the_previous_leader_refused()
    {
        ProducerIdAndEpoch producer = new(5, 0);
        CreateTopic(partitions: 1, replicas: [2, 1]);
        Assert.Equal(ErrorCode.None, Produce(leader: 2, partition: 0));
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.True(_brokers[1].Close(TimeSpan.FromSeconds(30)));

        Assert.True(Produce(leader: 1, partition: 0, producer, sequence: 1).IsRetriable());
        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0, producer, sequence: 0));
    }

    /// <summary>It may have been forgotten, or its topic was deleted and created again (KIP-360).</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(3700)]
    public void An_unknown_producer_may_begin_with_the_batch_that_it_sends_again(int afterMs)
    {
        ProducerIdAndEpoch producer = new(5, 0);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Produce(leader: 1, partition: 0));
        CreateTopic(partitions: 1, replicas: [1]);
        _world.RunFor(TimeSpan.FromMilliseconds(afterMs));

        Assert.True(Produce(leader: 1, partition: 0, producer, sequence: 7).IsRetriable());
        _world.RunFor(TimeSpan.FromMilliseconds(500));
        Assert.True(Produce(leader: 1, partition: 0, producer, sequence: 8).IsRetriable());
        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0, producer, sequence: 7));
        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0, producer, sequence: 8));
    }

    [Fact]
    public void An_unknown_producer_may_begin_with_any_sequence_where_nothing_was_refused()
    {
        CreateTopic(partitions: 1, replicas: [1]);

        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0, new ProducerIdAndEpoch(5, 0), sequence: 7));
    }

    [Fact]
    public void The_traffic_of_followers_is_not_that_of_consumers()
    {
        CreateTopic(partitions: 1, replicas: [1, 2]);
        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0));
        _world.RunFor(TimeSpan.FromSeconds(1));
        long written = _brokers[0].Traffic.AllTopics[TopicCount.BytesIn];
        Assert.True(written > 0);
        Assert.Equal(0, _brokers[0].Traffic.AllTopics[TopicCount.BytesOut]);
        Assert.Equal(written, _brokers[0].Traffic.Replication.BytesOut.Value);
        Assert.Equal(written, _brokers[1].Traffic.Replication.BytesIn.Value);
        Assert.Equal(0, _brokers[1].Traffic.Replication.ReassignmentBytesIn.Value);
    }

    [Fact]
    public void The_controller_tells_why_a_broker_was_lost_and_what_followed()
    {
        CreateTopic(partitions: 2, replicas: [2, 1]);
        _world.RunFor(TimeSpan.FromSeconds(1));
        List<string> events = _brokers[0].Events;
        events.Clear();
        _brokers[1].Stop(SimulatedEnd.Kill);
        // A machine without any process refuses connections or stays silent at random; this one must refuse.
        _brokers[1].Node.Start();
        _world.RunFor(TimeSpan.FromSeconds(20));
        _brokers[1].Node.Stop(SimulatedEnd.Kill);
        Assert.Equal(
            [
                "Broker 2 is fenced: its connection was closed, and its listener refuses new ones",
                "Broker 1 leads t-0, t-1 in place of broker 2",
                "Broker 2 is no longer in sync for t-0, t-1",
            ],
            events);

        events.Clear();
        _brokers[1].Start();
        _world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(
            [
                "Broker 2 was started again and has registered",
                "Broker 2 is unfenced and serves",
                "Broker 2 is in sync for t-0",
                "Broker 2 is in sync for t-1",
            ],
            events);
        Assert.Equal(2, _brokers[0].Traffic.Replication.IsrExpansions.Value);
        Assert.Equal(0, _brokers[0].Traffic.Replication.IsrShrinks.Value);
    }

    [Fact]
    public void A_broker_that_has_missed_nothing_is_in_sync_again_without_waiting_for_a_fetch_to_expire()
    {
        CreateTopic(partitions: 1, replicas: [1, 2]);
        Assert.Equal(ErrorCode.None, Produce(leader: 1, partition: 0));
        Assert.True(_brokers[1].Close(TimeSpan.FromSeconds(30)));
        _brokers[1].Start();
        Assert.True(_world.RunUntil(() => _brokers[1].IsReady, TimeSpan.FromSeconds(30)));

        // Half of replica.fetch.wait.max.ms.
        Assert.True(_world.RunUntil(
            () => _brokers[1].Events.Contains("Broker 2 is in sync for t-0"), TimeSpan.FromMilliseconds(250)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_broker_hands_over_its_partitions_before_it_stops_unless_that_is_switched_off(bool isOn)
    {
        ClusterPlace place = ClusterPlace.Alone with { Id = 3, Roles = ProcessRoles.Broker };
        SimulatedBroker third = new(_world, $"controlled.shutdown.enable={isOn}\n", place: place);
        third.Start();
        Assert.True(_world.RunUntil(() => third.IsReady, TimeSpan.FromSeconds(30)));
        CreateTopic(partitions: 1, replicas: [3, 1]);

        Assert.True(third.Close(TimeSpan.FromSeconds(30)));

        Assert.Equal(isOn, _brokers[0].Events.Contains("Broker 1 leads t-0 in place of broker 3"));
    }

    private void CreateTopic(int partitions, List<int> replicas)
    {
        CreateTopicsRequest request = new() { TimeoutMs = 5000 };
        CreateTopicsRequest.CreatableTopic topic = new() { Name = "t", NumPartitions = -1, ReplicationFactor = -1 };
        for (int number = 0; number < partitions; number++)
        {
            topic.Assignments.Add(new() { PartitionIndex = number, BrokerIds = replicas });
        }

        request.Topics.Add(topic);
        Assert.Equal(0, Ask<CreateTopicsResponse>(1, request, 7).Topics[0].ErrorCode);
        _world.RunFor(TimeSpan.FromSeconds(1));
    }

    private ErrorCode Produce(int leader, int partition, ProducerIdAndEpoch? producer = null, int sequence = 0)
    {
        RecordBatchTemplate template = producer is { } id
            ? new() { Producer = id, BaseSequence = sequence }
            : new();
        byte[] batch = Values.ToBatch(new RecordBatchBuilder(SimulatedBroker.Codecs, 4096), template, [1], _time);
        ProduceRequest request = new() { Acks = -1, TimeoutMs = 5000 };
        request.TopicData.Add(new() { Name = "t", PartitionData = [new() { Index = partition, Records = batch }] });
        return (ErrorCode)Ask<ProduceResponse>(leader, request, 9).Responses[0].PartitionResponses[0].ErrorCode;
    }

    private int CountProducers()
    {
        DescribeProducersRequest request = new() { Topics = [new() { Name = "t", PartitionIndexes = [0] }] };
        return Ask<DescribeProducersResponse>(1, request, 0).Topics[0].Partitions[0].ActiveProducers.Count;
    }

    /// <summary>Changes the configuration of a broker, or of all, through the first one.</summary>
    private ErrorCode Configure(string broker, string key, string value)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = Broker,
            ResourceName = broker,
            Configs = [new() { Name = key, Value = value }],
        });
        return (ErrorCode)Ask<IncrementalAlterConfigsResponse>(1, request, 1).Responses[0].ErrorCode;
    }

    private TResponse Ask<TResponse>(int broker, IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new()
    {
        SimulatedClient client = _clients[broker - 1];
        TResponse? answer = null;
        client.Reactor.Post(new Turn(() => client.Send<TResponse>(request, version, told => answer = told)));
        Assert.True(_world.RunUntil(() => answer is not null, TimeSpan.FromSeconds(30)));
        return answer!;
    }
}
