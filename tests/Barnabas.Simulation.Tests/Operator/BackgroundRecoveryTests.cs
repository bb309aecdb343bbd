using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A broker serves after a crash while the recovery of topic t takes a minute. Node 1 is the controller; brokers 2 and
/// 3 have the replicas.
/// </summary>
public sealed class BackgroundRecoveryTests
{
    private const string Segment = $"{SimulatedBroker.FirstDirectory}/t-0/00000000000000000000.log";

    private static readonly TimeSpan Recovery = TimeSpan.FromMinutes(1);

    private readonly SimulatedWorld _world = new(1);
    private readonly List<SimulatedBroker> _nodes = [];
    private readonly ScriptedClient _client;

    public BackgroundRecoveryTests()
    {
        const string Properties = """
            barnabas.recovery.wait.ms=0
            log.retention.check.interval.ms=10
            log.flush.interval.messages=1
            """;
        for (int id = 1; id <= 3; id++)
        {
            ClusterPlace place = ClusterPlace.Alone with { Id = id };
            place = id == 1 ? place : place with { Roles = ProcessRoles.Broker };
            _nodes.Add(new SimulatedBroker(_world, Properties, place: place) { RecoveryDelay = Recovery });
        }

        _client = new ScriptedClient(_world);
        _nodes.ForEach(static node => node.Start());
        Wait();
    }

    private SimulatedBroker Controller => _nodes[0];

    private SimulatedBroker Second => _nodes[1];

    private SimulatedBroker Third => _nodes[2];

    private PartitionImage Partition =>
        Controller.Image.Topics.TryGet("t", out TopicImage? topic) && topic.TryGetPartition(0, out PartitionImage? one)
            ? one
            : throw new InvalidOperationException("There is no topic.");

    [Fact]
    public void Other_partitions_are_served_meanwhile_and_then_this_one_with_its_records()
    {
        Fill(replicas: [2]);
        Restart(Second, SimulatedEnd.PowerLoss);

        Assert.True(Second.IsReady);
        Assert.Equal(1, Second.Gauges.LogsInRecovery);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, _client.Produce(Second, "t").Error);
        Create("other", [2]);
        Assert.Equal((ErrorCode.None, 0), _client.Produce(Second, "other"));

        _world.RunFor(Recovery);
        Assert.Equal(0, Second.Gauges.LogsInRecovery);
        Assert.Equal((ErrorCode.None, 3), _client.Produce(Second, "t"));
    }

    [Fact]
    public void The_election_waits_for_the_replica_that_is_still_recovered()
    {
        Fill(replicas: [2, 3]);
        Third.Stop(SimulatedEnd.PowerLoss);
        _world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal((ErrorCode.None, 3), _client.Produce(Second, "t"));
        Restart(Second, SimulatedEnd.PowerLoss);
        Third.RecoveryDelay = TimeSpan.Zero;
        Third.Start();
        Wait();

        Assert.True(Second.IsReady && Third.IsReady);
        Assert.False(Partition.HasLeader);
        ElectLeadersRequest unclean = new() { ElectionType = 1, TopicPartitions = null, TimeoutMs = 5000 };
        Assert.StartsWith(
            "Broker 2 is still recovering its log",
            _client.Ask<ElectLeadersResponse>(Controller, unclean, 2)
                .ReplicaElectionResults[0].PartitionResult[0].ErrorMessage);

        _world.RunFor(Recovery);
        Assert.Equal(2, Partition.Leader.Value);
        Assert.Equal((ErrorCode.None, 4), _client.Produce(Second, "t"));
    }

    [Fact]
    public void A_topic_that_is_deleted_and_created_again_meanwhile_begins_empty()
    {
        Fill(replicas: [2]);
        Restart(Second, SimulatedEnd.PowerLoss);
        DeleteTopicsRequest request = new() { TimeoutMs = 5000, TopicNames = ["t"] };
        Assert.Equal(0, _client.Ask<DeleteTopicsResponse>(Controller, request, 5).Responses[0].ErrorCode);
        Create("t", [2]);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, _client.Produce(Second, "t").Error);

        _world.RunFor(Recovery);

        Assert.Equal((ErrorCode.None, 0), _client.Produce(Second, "t"));
        Assert.DoesNotContain(Second.Events, static line => line.Contains("set aside"));
    }

    [Fact]
    public void A_retention_that_is_raised_meanwhile_keeps_the_records()
    {
        Fill(replicas: [2]);
        SetRetention(ms: 50_000);
        Restart(Second, SimulatedEnd.PowerLoss);
        SetRetention(ms: -1);

        _world.RunFor(Recovery * 2);

        Assert.Equal(Offset.Zero, Assert.Single(Second.Gauges.Partitions).Log.LogStartOffset);
    }

    [Fact]
    public void A_damaged_log_is_reported_and_keeps_its_files()
    {
        Fill(replicas: [2]);
        Assert.True(Second.Close(TimeSpan.FromSeconds(30)));
        Second.Start();
        Wait();
        Second.Stop(SimulatedEnd.PowerLoss);
        using (IDiskFile file = Second.Node.Disk.Open(Segment, FileOpening.ReadWrite))
        {
            file.SetLength(file.Length - 1);
        }

        Second.Start();
        Wait();
        Assert.Equal(1, Second.Gauges.LogsInRecovery);

        _world.RunFor(Recovery);

        Assert.Contains(Second.Events, static line => line.Contains("partition t-0 offline"));
        Assert.False(Partition.HasLeader);
        Assert.True(Second.Node.Disk.FileExists(Segment));
    }

    [Fact]
    public void A_stop_meanwhile_does_not_wait_and_is_no_clean_shutdown()
    {
        Fill(replicas: [2]);
        Restart(Second, SimulatedEnd.PowerLoss);

        Assert.True(Second.Close(TimeSpan.FromSeconds(10)));
        Second.Start();
        _world.RunFor(Recovery * 2);

        Assert.False(Second.Gauges.Directories.All[0].WasCleanShutdown);
        Assert.Equal((ErrorCode.None, 3), _client.Produce(Second, "t"));
    }

    [Fact]
    public void A_broker_that_may_keep_its_eligibility_checks_all_logs_first()
    {
        Fill(replicas: [2]);
        Restart(Second, SimulatedEnd.Kill);

        Assert.Equal(0, Second.Gauges.LogsInRecovery);
        Assert.Equal((ErrorCode.None, 3), _client.Produce(Second, "t"));
    }

    private void Fill(List<int> replicas)
    {
        Create("t", replicas);
        for (int offset = 0; offset < 3; offset++)
        {
            Assert.Equal((ErrorCode.None, offset), _client.Produce(Second, "t"));
        }

        Wait();
    }

    private void Create(string topic, List<int> replicas)
    {
        _client.CreateTopic(Controller, topic, replicas);
        Wait();
    }

    private void SetRetention(long ms)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "t",
            Configs = [new() { Name = "retention.ms", Value = $"{ms}" }],
        });
        Assert.Equal(0, _client.Ask<IncrementalAlterConfigsResponse>(Controller, request, 1).Responses[0].ErrorCode);
    }

    private void Restart(SimulatedBroker node, SimulatedEnd end)
    {
        node.Stop(end);
        node.Start();
        _world.RunFor(TimeSpan.FromSeconds(20));
    }

    private void Wait() => _world.RunFor(TimeSpan.FromSeconds(10));
}
