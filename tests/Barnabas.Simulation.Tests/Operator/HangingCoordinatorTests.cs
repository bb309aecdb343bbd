using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A topic is deleted while the disk of a group coordinator hangs. Beside Apache Kafka, only that coordinator would
/// remove the offsets.
/// </summary>
public sealed class HangingCoordinatorTests
{
    private const string Offsets = "__consumer_offsets";
    private const string Topic = "orders";

    private static readonly TimeSpan Forever = TimeSpan.FromHours(1);

    private readonly SimulatedWorld _world = new(1);
    private ScriptedClient _client = null!;
    private SimulatedCluster _cluster = null!;
    private SimulatedBroker _coordinator = null!;
    private SimulatedBroker _other = null!;

    /// <summary>The mode, whether the coordinator is the controller, and the threads that the disk blocks.</summary>
    public static TheoryData<string, bool, string> Hangs => new()
    {
        { "kraft", false, "coordinator" },
        { "kraft", false, "metadata" },
        { "kraft", false, "reactor" },
        { "combined", false, "reactor" },
        { "combined", true, "reactor" },
        { "zookeeper", false, "coordinator" },
        { "zookeeper", false, "metadata" },
        { "zookeeper", false, "reactor" },
        { "zookeeper", true, "metadata" },
        { "zookeeper", true, "reactor" },
        { "zookeeper without pings", true, "reactor" },
    };

    private SimulatedBroker? Controller =>
        _cluster.Nodes.Find(static node => node.IsReady && node.Gauges.IsActiveController);

    private SimulatedBroker Admin => _cluster.Controller ?? _other;

    private PartitionImage State => _other.Image.Topics.TryGet(Offsets, out TopicImage? topic)
        ? _other.Image.FindPartition(new TopicIdPartition(topic.Id, 0))!
        : throw new InvalidOperationException("The topic is missing.");

    [Theory]
    [MemberData(nameof(Hangs))]
    public void Beside_Kafka_it_stays_and_removes_them(string mode, bool isController, string threads)
    {
        Start(mode, isController, isMixed: true);
        LeaderEpoch epoch = State.LeaderEpoch;

        Hang(threads, Forever);
        _world.RunFor(TimeSpan.FromSeconds(15));
        Delete();
        _world.RunFor(TimeSpan.FromSeconds(60));
        Assert.Equal((_coordinator.Id, epoch), (State.Leader.Value, State.LeaderEpoch));
        Assert.Contains(_coordinator.Problems, static problem => problem.Contains("waits for the disk"));
        _client.CreateTopic(Admin, "meanwhile", [_other.Id]);

        Hang(threads, TimeSpan.Zero);
        Await(() => _cluster.IsWhole() && _coordinator.Problems.Count == 0);
        CreateAgain();
        Assert.Equal((_coordinator.Id, epoch), (State.Leader.Value, State.LeaderEpoch));
        Assert.Equal(-1, Committed(_coordinator));
    }

    [Theory]
    [MemberData(nameof(Hangs))]
    public void Otherwise_its_successor_removes_them(string mode, bool isController, string threads)
    {
        Start(mode, isController, isMixed: false);

        Hang(threads, Forever);
        _world.RunFor(TimeSpan.FromSeconds(15));
        Delete();
        _world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Equal(_other.Id, State.Leader.Value);
        CreateAgain();
        Assert.Equal(-1, Committed(_other));
    }

    [Theory]
    [InlineData("kraft", "quorum")]
    [InlineData("zookeeper", "metadata")]
    public void Without_the_metadata_it_takes_records_but_returns_no_offsets(string mode, string threads)
    {
        Start(mode, isController: false, isMixed: true);
        _client.CreateTopic(Admin, "both", [_coordinator.Id, _other.Id]);
        Await(() => _client.Produce(_coordinator, "both").Error == ErrorCode.None);

        Hang(threads, Forever);
        _world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(ErrorCode.None, _client.Produce(_coordinator, "both").Error);
        Assert.Equal((short)ErrorCode.CoordinatorLoadInProgress, FetchOffsets(_coordinator).ErrorCode);
        Hang(threads, TimeSpan.Zero);
        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(6, Committed(_coordinator));
    }

    /// <summary>The hang is noticed after 20 to 25 seconds.</summary>
    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 30)]
    [InlineData(false, 0)]
    public void If_it_only_cannot_apply_them_it_returns_the_offsets_of_topics_that_remain(bool isMixed, int seconds)
    {
        Start("kraft", isController: false, isMixed);
        Hang("metadata", Forever);
        _world.RunFor(TimeSpan.FromSeconds(seconds));
        _client.CreateTopic(Admin, "meanwhile", [_other.Id]);
        Assert.Equal(6, Committed(_coordinator));

        Delete();
        CreateAgain();

        Assert.Equal((short)ErrorCode.CoordinatorLoadInProgress, FetchOffsets(_coordinator).ErrorCode);
        OffsetFetchRequest all = new() { Groups = [new() { GroupId = "g", Topics = null }] };
        Assert.Equal(
            (short)ErrorCode.CoordinatorLoadInProgress,
            _client.Ask<OffsetFetchResponse>(_coordinator, all, 8).Groups[0].ErrorCode);
        Hang("metadata", TimeSpan.Zero);
        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(-1, Committed(_coordinator));
    }

    /// <summary>A controller of Apache Kafka would let the topic be deleted and created again meanwhile.</summary>
    [Fact]
    public void It_returns_no_offsets_while_it_keeps_the_controller_waiting()
    {
        Start("zookeeper", isController: false, isMixed: true);
        Hang("metadata", Forever);
        _world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(6, Committed(_coordinator));

        _client.CreateTopic(Admin, "meanwhile", [_other.Id]);
        _world.RunFor(TimeSpan.FromSeconds(2));

        Assert.Equal((short)ErrorCode.CoordinatorLoadInProgress, FetchOffsets(_coordinator).ErrorCode);
        Hang("metadata", TimeSpan.Zero);
        _world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(6, Committed(_coordinator));
    }

    [Fact]
    public void It_writes_its_stamp_on_another_thread_and_at_the_latest_when_it_stops()
    {
        Start("zookeeper", isController: false, isMixed: true);
        byte[] before = Stamp();
        Hang("directory-writer", Forever);

        _client.CreateTopic(Admin, "meanwhile", [_coordinator.Id], minInSync: 1);
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(before, Stamp());

        Assert.True(_coordinator.Close(TimeSpan.FromSeconds(60)));
        Assert.NotEqual(before, Stamp());
    }

    [Fact]
    public void It_does_not_ask_the_controller_for_the_states_of_its_replicas()
    {
        Start("zookeeper", isController: false, isMixed: true);
        int before = _cluster.Ensemble!.Store.Get(ZnodePaths.LogDirEvents)!.Stat.Cversion;

        Hang("coordinator", Forever);
        _world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Contains(_coordinator.Problems, static problem => problem.Contains("waits for the disk"));
        Assert.Equal(before, _cluster.Ensemble.Store.Get(ZnodePaths.LogDirEvents)!.Stat.Cversion);
    }

    [Fact]
    public void It_enforces_an_ACL_that_it_has_yet_to_apply()
    {
        Start("kraft with ACLs", isController: false, isMixed: true);
        _client.CreateTopic(Admin, "single", [_coordinator.Id]);
        Await(() => _client.Produce(_coordinator, "single").Error == ErrorCode.None);
        Hang("metadata", Forever);
        CreateAclsRequest.AclCreation denial = new()
        {
            ResourceType = (sbyte)ResourceType.Topic,
            ResourceName = "single",
            ResourcePatternType = (sbyte)PatternType.Literal,
            Principal = "User:ANONYMOUS",
            Host = "*",
            Operation = (sbyte)AccessOperation.Write,
            PermissionType = (sbyte)AclPermissionType.Deny,
        };

        _client.Ask<CreateAclsResponse>(_other, new CreateAclsRequest { Creations = [denial] }, 3);
        _world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, _client.Produce(_coordinator, "single").Error);
    }

    [Fact]
    public void It_deletes_no_records_by_a_retention_whose_change_it_has_yet_to_apply()
    {
        Start("kraft", isController: false, isMixed: true);
        void SetRetention(string ms)
        {
            IncrementalAlterConfigsRequest request = new();
            request.Resources.Add(new() { ResourceType = 2, ResourceName = "single" });
            request.Resources[0].Configs.Add(new() { Name = "retention.ms", Value = ms });
            Assert.Equal(0, _client.Ask<IncrementalAlterConfigsResponse>(Admin, request, 1).Responses[0].ErrorCode);
            _world.RunFor(TimeSpan.FromSeconds(1));
        }

        _client.CreateTopic(Admin, "single", [_coordinator.Id]);
        SetRetention("10000");
        Assert.Equal(ErrorCode.None, _client.Produce(_coordinator, "single").Error);
        Hang("metadata", Forever);

        SetRetention("-1");
        _world.RunFor(TimeSpan.FromMinutes(6));

        Assert.Equal(
            0, _coordinator.Gauges.Partitions.Single(static own => own.Id.Topic == "single").Log.LogStartOffset.Value);
    }

    [Theory]
    [InlineData("kraft")]
    [InlineData("zookeeper")]
    public void It_acknowledges_nothing_alone_after_a_change_of_leader_that_it_has_yet_to_apply(string mode)
    {
        Start(mode, isController: false, isMixed: true);
        _client.CreateTopic(Admin, "both", [_coordinator.Id, _other.Id]);
        Await(() => _client.Produce(_coordinator, "both").Error == ErrorCode.None);
        Hang("metadata", Forever);

        MoveToOther("both");

        Assert.Equal(ErrorCode.RequestTimedOut, _client.Produce(_coordinator, "both", acks: 1).Error);
    }

    /// <summary>It has ended its session, and cannot register again.</summary>
    [Theory]
    [InlineData("reactor")]
    [InlineData("metadata")]
    public void Nor_after_a_hang_until_it_is_confirmed_again(string threads)
    {
        Start("zookeeper without pings", isController: false, isMixed: false);
        _client.CreateTopic(Admin, "both", [_coordinator.Id, _other.Id]);
        Await(() => _client.Produce(_coordinator, "both").Error == ErrorCode.None);
        Replication.Partition led = _coordinator.Gauges.Partitions.Single(static own => own.Id.Topic == "both");
        Hang(threads, Forever);
        _world.RunFor(TimeSpan.FromSeconds(40));
        Assert.Equal(ErrorCode.None, _client.Produce(_other, "both").Error);
        _cluster.Ensemble!.Stop(0);
        _world.RunFor(TimeSpan.FromSeconds(1));

        Hang(threads, TimeSpan.Zero);
        _world.RunFor(TimeSpan.FromSeconds(20));

        Assert.NotEqual(ErrorCode.None, _client.Produce(_coordinator, "both", acks: 1).Error);
        _cluster.Ensemble.Start(0);
        Await(() => _cluster.IsWhole() && led.AcknowledgesAlone());
    }

    [Theory]
    [InlineData("reactor", 3)]
    [InlineData("reactor", 40)]
    [InlineData("metadata", 40)]
    public void A_hang_during_an_outage_of_ZooKeeper_does_not_make_it_wait_for_a_dead_follower(
        string threads, int seconds)
    {
        Start("zookeeper without pings", isController: false, isMixed: false);
        _client.CreateTopic(Admin, "both", [_coordinator.Id, _other.Id]);
        Await(() => _client.Produce(_coordinator, "both").Error == ErrorCode.None);
        _cluster.Ensemble!.Stop(0);
        _other.Stop(SimulatedEnd.Kill);
        _world.RunFor(TimeSpan.FromSeconds(20));

        Hang(threads, TimeSpan.FromSeconds(seconds));
        _world.RunFor(TimeSpan.FromSeconds(seconds + 10));

        Assert.Equal(ErrorCode.None, _client.Produce(_coordinator, "both", acks: 1).Error);
    }

    [Fact]
    public void It_acknowledges_nothing_alone_if_the_hang_outlasts_the_outage()
    {
        Start("zookeeper without pings", isController: false, isMixed: false);
        _client.CreateTopic(Admin, "both", [_coordinator.Id, _other.Id]);
        Await(() => _client.Produce(_coordinator, "both").Error == ErrorCode.None);
        _cluster.Ensemble!.Stop(0);
        _world.RunFor(TimeSpan.FromSeconds(15));
        _coordinator.Node.BlockAll("reactor", Forever);
        _world.RunFor(TimeSpan.FromSeconds(2));
        _cluster.Ensemble.Start(0);
        _world.RunFor(TimeSpan.FromSeconds(40));
        Assert.Equal(ErrorCode.None, _client.Produce(_other, "both").Error);
        _cluster.Ensemble.Stop(0);

        _coordinator.Node.BlockAll("reactor", TimeSpan.Zero);

        Assert.NotEqual(ErrorCode.None, _client.Produce(_coordinator, "both", acks: 1).Error);
    }

    /// <summary>Only the reactor is blocked, so it is not stalled, and ZooKeeper goes on confirming.</summary>
    [Fact]
    public void It_does_not_rely_on_a_session_that_it_has_ended_for_a_blocked_reactor()
    {
        Start("zookeeper without pings", isController: false, isMixed: false);
        Replication.Partition led = _coordinator.Gauges.Partitions.First(static own => own.Id.Topic == Offsets);
        Assert.True(led.IsConfirmed(_world.Now));

        _coordinator.Node.BlockAll("reactor", Forever);
        Await(() => State.Leader.Value == _other.Id);

        Assert.False(led.IsConfirmed(_world.Now));
    }

    [Fact]
    public void It_returns_no_offsets_after_a_change_of_coordinator_that_it_has_yet_to_apply()
    {
        Start("kraft", isController: false, isMixed: true);
        Hang("metadata", Forever);

        MoveToOther(Offsets);

        Assert.Equal((short)ErrorCode.NotCoordinator, FetchOffsets(_coordinator).ErrorCode);
    }

    /// <summary>The requests that have waited would be answered from old metadata.</summary>
    [Fact]
    public void A_stall_lasts_until_it_has_caught_up_or_has_tried_for_some_seconds()
    {
        Start("kraft", isController: false, isMixed: true);
        bool IsStalled() => _coordinator.Problems.Any(static problem => problem.Contains("It takes no records"));
        Hang("reactor", Forever);
        Await(IsStalled);
        _coordinator.Node.BlockAll("spare-reactor", Forever);
        _world.RunFor(TimeSpan.FromSeconds(3));

        Hang("reactor", TimeSpan.Zero);

        Assert.False(_world.RunUntil(() => !IsStalled(), TimeSpan.FromSeconds(4)));
        Assert.True(_world.RunUntil(() => !IsStalled(), TimeSpan.FromSeconds(2)));
    }

    [Theory]
    [InlineData("kraft")]
    [InlineData("zookeeper")]
    public void With_blocked_reactors_it_is_stalled_until_they_run_again(string mode)
    {
        Start(mode, isController: false, isMixed: true);
        Hang("reactor", Forever);
        Await(() => _coordinator.Problems.Any(static problem => problem.Contains("It takes no records")));

        Hang("reactor", TimeSpan.Zero);

        Await(() => _cluster.IsWhole() && _coordinator.Problems.Count == 0);
    }

    [Fact]
    public void It_takes_no_records_for_a_topic_whose_deletion_it_has_yet_to_apply()
    {
        Start("kraft", isController: false, isMixed: true);
        _client.CreateTopic(Admin, "single", [_coordinator.Id]);
        Await(() => _client.Produce(_coordinator, "single").Error == ErrorCode.None);
        Hang("metadata", Forever);
        _world.RunFor(TimeSpan.FromSeconds(30));

        _client.Ask<DeleteTopicsResponse>(Admin, new DeleteTopicsRequest { TopicNames = ["single"] }, 5);
        _world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, _client.Produce(_coordinator, "single").Error);
    }

    [Fact]
    public void It_drops_no_follower_whose_fetches_it_has_refused()
    {
        Start("kraft", isController: false, isMixed: true);
        Hang("reactor", Forever);
        Await(() => _coordinator.Problems.Any(static problem => problem.Contains("It takes no records")));
        // The removal of the offsets leaves the follower behind.
        Delete();
        _world.RunFor(TimeSpan.FromSeconds(60));

        Hang("reactor", TimeSpan.Zero);

        Assert.False(_world.RunUntil(
            () => _other.Events.Exists(static line => line.Contains("no longer in sync")), TimeSpan.FromSeconds(60)));
    }

    /// <summary>Apache Kafka serves offsets with another topic id to clients that do not send one.</summary>
    [Fact]
    public void It_writes_the_removal_although_it_is_stalled()
    {
        Start("kraft", isController: false, isMixed: true);
        long Records() => _coordinator.Gauges.Partitions.Sum(static partition => partition.Log.LogEndOffset.Value);
        long before = Records();
        Hang("coordinator", Forever);
        Delete();
        _world.RunFor(TimeSpan.FromSeconds(1));
        Hang("reactor", Forever);
        _world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(before, Records());

        _coordinator.Node.BlockAll("coordinator", TimeSpan.Zero);

        Await(() => Records() > before);
    }

    /// <summary>Otherwise it would answer the requests that have waited from its old metadata.</summary>
    [Theory]
    [InlineData("kraft", false, true)]
    [InlineData("kraft", false, false)]
    [InlineData("combined", false, true)]
    [InlineData("combined", true, true)]
    [InlineData("combined", true, false)]
    public void It_follows_the_quorum_while_its_reactors_are_blocked(string mode, bool isController, bool isMixed)
    {
        Start(mode, isController, isMixed);
        Hang("reactor", Forever);
        // A leader has to resign first, and to find its successor.
        _world.RunFor(TimeSpan.FromSeconds(isController ? 6 : 0));

        Delete();
        _world.RunFor(TimeSpan.FromSeconds(1));

        Assert.False(_coordinator.Image.Topics.TryGet(Topic, out _));
    }

    [Theory]
    [InlineData("kraft")]
    [InlineData("zookeeper")]
    public void It_gives_way_once_Kafka_is_gone(string mode)
    {
        Start(mode, isController: false, isMixed: true);
        Hang("coordinator", Forever);
        _world.RunFor(TimeSpan.FromSeconds(30));

        Assert.True(_other.Close(TimeSpan.FromSeconds(60)));
        _other.HasOffsetsTakeover = true;
        _other.Start();

        Await(() => _other.IsReady && State.Leader.Value == _other.Id);
    }

    [Theory]
    [InlineData("kraft")]
    [InlineData("zookeeper")]
    public void A_broker_that_has_missed_the_deletion_joins_only_after_the_removal(string mode)
    {
        Start(mode, isController: false, isMixed: false);
        _coordinator.Node.BlockAll("coordinator", Forever);
        Delete();
        Assert.True(_other.Close(TimeSpan.FromSeconds(60)));
        _other.Start();
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.DoesNotContain(new BrokerId(_other.Id), State.Isr);

        _coordinator.Node.BlockAll("coordinator", TimeSpan.Zero);
        Await(_cluster.IsWhole);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_learns_of_the_deletion_from_the_next_controller(bool isController)
    {
        Start("zookeeper", isController, isMixed: true);
        Hang("metadata", Forever);
        // The request that announces this topic is not answered, so the next one waits in the controller.
        _client.CreateTopic(Admin, "before", [_other.Id]);
        Delete();
        _world.RunFor(TimeSpan.FromSeconds(3));
        _cluster.Ensemble!.Store.Delete(ZnodePaths.Controller);
        _world.RunFor(TimeSpan.FromSeconds(3));

        Hang("metadata", TimeSpan.Zero);
        CreateAgain();
        Assert.Equal(-1, Committed(_coordinator));
    }

    private void Start(string mode, bool isController, bool isMixed)
    {
        ClusterLayout layout = mode switch
        {
            "zookeeper" => new(0, 0, 3) { ZooKeepers = 1 },
            "zookeeper without pings" =>
                new(0, 0, 3) { ZooKeepers = 1, Properties = "barnabas.death.detection.enable=false" },
            "combined" => new(3, 0, 0),
            "kraft with ACLs" => new(0, 1, 2)
            {
                Properties = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
                    + "allow.everyone.if.no.acl.found=true",
            },
            _ => new(0, 1, 2),
        };
        _cluster = new SimulatedCluster(_world, layout, new Findings(_world));
        _client = new ScriptedClient(_world);
        _cluster.Nodes.ForEach(static node => node.Start());
        Await(() => _cluster.IsWhole() && Controller is not null);
        SimulatedBroker[] others = [.. _cluster.Brokers.Where(node => node != Controller)];
        (_coordinator, _other) = (isController ? Controller! : others[0], others[1]);
        Assert.True(_other.Close(TimeSpan.FromSeconds(60)));
        _other.HasOffsetsTakeover = !isMixed;
        _other.Start();
        Await(_cluster.IsWhole);
        Assert.Equal(isController, Controller == _coordinator);

        CreateTopicsRequest.CreatableTopic topic = new() { Name = Offsets, NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.AddRange(Enumerable.Range(0, SimulatedBroker.OffsetsPartitions).Select(number =>
            new CreateTopicsRequest.CreatableReplicaAssignment
            {
                PartitionIndex = number,
                BrokerIds = [_coordinator.Id, _other.Id],
            }));
        CreateTopicsRequest request = new() { TimeoutMs = 5000, Topics = [topic] };
        Assert.Equal(0, _client.Ask<CreateTopicsResponse>(Admin, request, 7).Topics[0].ErrorCode);
        CreateAgain();
        OffsetCommitRequest commit = new()
        {
            GroupId = "g",
            Topics = [new() { Name = Topic, Partitions = [new() { CommittedOffset = 6 }] }],
        };
        Assert.Equal(0, _client.Ask<OffsetCommitResponse>(_coordinator, commit, 8).Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(6, Committed(_coordinator));
        // Every directory has been probed once by then.
        _world.RunFor(TimeSpan.FromSeconds(6));
    }

    private void Hang(string threads, TimeSpan time)
    {
        _coordinator.Node.BlockAll("disk-probe", time);
        _coordinator.Node.BlockAll(threads, time);
    }

    private void Delete()
    {
        DeleteTopicsRequest request = new() { TopicNames = [Topic], TimeoutMs = 0 };
        _client.Ask<DeleteTopicsResponse>(Admin, request, 5);
        Await(() => !_other.Image.Topics.TryGet(Topic, out _));
    }

    private byte[] Stamp()
    {
        using IDiskFile file = _coordinator.Node.Disk.Open("/data/.barnabas-zookeeper-stamp", FileOpening.Read);
        byte[] content = new byte[file.Length];
        file.Read(content, 0);
        return content;
    }

    private void MoveToOther(string name)
    {
        Assert.True(_other.Image.Topics.TryGet(name, out TopicImage? topic));
        AlterPartitionReassignmentsRequest request = new() { Topics = [new() { Name = name }] };
        request.Topics[0].Partitions.AddRange(Enumerable.Range(0, topic.PartitionCount).Select(number =>
            new AlterPartitionReassignmentsRequest.ReassignablePartition
            {
                PartitionIndex = number,
                Replicas = [_other.Id],
            }));
        _client.Ask<AlterPartitionReassignmentsResponse>(Admin, request, 0);
        _world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(_other.Id, _other.Image.FindPartition(new TopicIdPartition(topic.Id, 0))!.Leader.Value);
    }

    private void CreateAgain()
    {
        _world.RunFor(TimeSpan.FromSeconds(3));
        CreateTopicsRequest.CreatableTopic topic = new() { Name = Topic, NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.Add(new() { BrokerIds = [_other.Id] });
        CreateTopicsRequest request = new() { Topics = [topic] };
        Assert.Equal(0, _client.Ask<CreateTopicsResponse>(Admin, request, 7).Topics[0].ErrorCode);
        _world.RunFor(TimeSpan.FromSeconds(3));
    }

    private long Committed(SimulatedBroker node)
    {
        OffsetFetchResponse.OffsetFetchResponseGroup group = FetchOffsets(node);
        Assert.True(group.ErrorCode == 0, $"{(ErrorCode)group.ErrorCode}\n{string.Join('\n', node.Events)}");
        return group.Topics[0].Partitions[0].CommittedOffset;
    }

    private OffsetFetchResponse.OffsetFetchResponseGroup FetchOffsets(SimulatedBroker node)
    {
        OffsetFetchRequest request = new()
        {
            Groups = [new() { GroupId = "g", Topics = [new() { Name = Topic, PartitionIndexes = [0] }] }],
        };
        return _client.Ask<OffsetFetchResponse>(node, request, 8).Groups[0];
    }

    private void Await(Func<bool> condition) =>
        Assert.True(_world.RunUntil(condition, TimeSpan.FromSeconds(90)), _cluster.Describe());
}
