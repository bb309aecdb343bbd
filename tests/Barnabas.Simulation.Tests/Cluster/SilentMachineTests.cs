using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Machines that hang or are cut off, so that no connection closes (I-57, I-58). Times are virtual.</summary>
public sealed class SilentMachineTests
{
    private const string Topic = "orders";

    private SimulatedWorld _world = null!;
    private SimulatedCluster _cluster = null!;
    private ScriptedClient _client = null!;
    private SimulatedBroker _leader = null!;
    private SimulatedBroker[] _followers = [];

    private SimulatedBroker Admin => _cluster.Controller ?? _leader;

    private PartitionImage State => _cluster.Newest(Topic, 0)!;

    private int ControllerEpoch =>
        _cluster.Ensemble?.Store.Get(ZnodePaths.ControllerEpoch) is { } znode
            ? ControllerEpochZnode.Decode(znode.Data).Value!.Epoch
            : Controller.Gauges.Quorum!.Value.Epoch;

    private SimulatedBroker Controller => _cluster.Controller
        ?? _cluster.Nodes.Single(static node => node.Gauges.Quorum is { Role: Raft.QuorumRole.Leader });

    [Theory]
    [InlineData(3, 0, 0, false)]
    [InlineData(3, 0, 0, true)]
    [InlineData(5, 0, 0, true)]
    [InlineData(3, 0, 3, true)]
    [InlineData(0, 1, 3, false)]
    [InlineData(0, 0, 3, false)]
    [InlineData(0, 0, 3, true)]
    [InlineData(0, 0, 6, true)]
    public void Writes_resume_within_a_second(int combined, int controllers, int brokers, bool isController)
    {
        for (int seed = 1; seed <= 6; seed++)
        {
            Start(new(combined, controllers, brokers) { HasDynamicVoters = seed % 2 == 0 }, isController, seed);
            Run(seed * 17);
            MonotonicTime start = _world.Now;
            _leader.Node.Pause();
            Await(() => _followers.All(node => !StateOn(node).Isr.Contains(new BrokerId(_leader.Id))));
            Assert.Equal((ErrorCode.None, 1), _client.Produce(_followers[0], Topic));
            Assert.InRange((_world.Now - start).TotalMilliseconds, 400, 1000);

            _leader.Node.Resume();
            Await(_cluster.IsWhole);
        }
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(5, true)]
    public void A_marker_for_a_silent_leader_is_abandoned_only_if_a_late_copy_is_fenced(short version, bool raisesEpoch)
    {
        Start(new(0, 1, 3));
        (string id, SimulatedBroker coordinator) = Enumerable.Range(0, 50)
            .Select(number => (Id: $"id-{number}", Node: CoordinatorOf($"id-{number}")))
            .First(found => found.Node != _leader);
        InitProducerIdRequest init = new() { TransactionalId = id, TransactionTimeoutMs = 60_000 };
        InitProducerIdResponse producer = null!;
        Await(() => (producer = _client.Ask<InitProducerIdResponse>(coordinator, init, 4)).ErrorCode == 0);
        AddPartitionsToTxnRequest add = new()
        {
            V3AndBelowTransactionalId = id,
            V3AndBelowProducerId = producer.ProducerId,
            V3AndBelowProducerEpoch = producer.ProducerEpoch,
            V3AndBelowTopics = [new() { Name = Topic, Partitions = [0] }],
        };
        bool Begins() => _client.Ask<AddPartitionsToTxnResponse>(coordinator, add, 3)
            .ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode == 0;
        Assert.True(Begins());
        EndTxnRequest end = new()
        {
            TransactionalId = id,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            Committed = true,
        };
        Assert.Equal(0, _client.Ask<EndTxnResponse>(coordinator, end, version).ErrorCode);

        // The marker is on its way.
        MonotonicTime start = _world.Now;
        _leader.Node.Pause();
        if (raisesEpoch)
        {
            add.V3AndBelowProducerEpoch++;
            Await(Begins);
            Assert.InRange((_world.Now - start).TotalMilliseconds, 400, 1500);
        }
        else
        {
            Run(15_000);
            Assert.False(Begins());
            _leader.Node.Resume();
            Await(Begins);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_silent_follower_delays_writes_for_less_than_a_second(int voters)
    {
        Start(new(0, voters, 3));
        MonotonicTime start = _world.Now;
        _world.Links.Isolate(_followers[0].Node);
        Assert.Equal(ErrorCode.None, _client.Produce(_leader, Topic).Error);
        Assert.InRange((_world.Now - start).TotalMilliseconds, 400, 1000);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(0, false)]
    [InlineData(0, true)]
    public void Short_pauses_and_one_bad_link_move_nothing(int combined, bool isController)
    {
        Start(new(combined, 0, 3 - combined), isController);
        (int, int) Epochs() => (State.PartitionEpoch, ControllerEpoch);
        (int, int) before = Epochs();
        _world.Links.Cut(_leader.Node, _followers[0].Node);
        Run(5000);
        _world.Links.HealAll();
        Run(5000);
        for (int round = 0; round < 10; round++)
        {
            Pause(300, _leader);
            Run(1013);
        }

        Pause(1500, [.. _cluster.Nodes]);
        Run(2000);
        Assert.Equal(before, Epochs());
    }

    [Fact]
    public void A_leader_that_only_its_followers_cannot_reach_gives_way_and_keeps_what_only_it_has()
    {
        Start(new(0, 1, 3));
        _client.CreateTopic(_leader, "single", [_leader.Id]);
        Array.ForEach(_followers, follower => _world.Links.CutOneWay(follower.Node, _leader.Node));
        Run(1000);
        Assert.Equal(_followers.Select(static node => node.Id), State.Isr.Select(static id => id.Value));
        Assert.Equal(ErrorCode.None, _client.Produce(_leader, "single", acks: 1).Error);

        int epoch = State.PartitionEpoch;
        Run(30_000);
        Assert.Equal(epoch, State.PartitionEpoch);
        _world.Links.HealAll();
        Await(_cluster.IsWhole);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_false_alarm_elects_nobody_uncleanly(int voters)
    {
        Start(new(0, voters, 3) { Properties = "unclean.leader.election.enable=true" });
        _client.CreateTopic(Admin, "pair", [_leader.Id, _followers[0].Id]);
        _world.Links.Cut(_leader.Node, _followers[0].Node);
        Await(() => _client.Produce(_leader, "pair").Error == ErrorCode.None);

        Pause(3000, _leader);
        Assert.NotEqual(_leader.Id, State.Leader.Value);
        Assert.Equal(_leader.Id, _cluster.Newest("pair", 0)!.Leader.Value);
    }

    [Theory]
    [InlineData(1500)]
    [InlineData(20_000)]
    public void A_leader_that_wakes_acknowledges_nothing_before_it_knows_that_it_still_leads(int pauseMs)
    {
        Start(new(0, 1, 3));
        // Its witnesses hear it again, but it does not learn of its successor.
        _world.Links.Cut(_leader.Node, Controller.Node);
        Pause(pauseMs, _leader);
        Assert.NotEqual(_leader.Id, State.Leader.Value);
        Assert.Equal(ErrorCode.RequestTimedOut, _client.Produce(_leader, Topic, acks: 1).Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void On_ZooKeeper_a_leader_that_wakes_gets_no_lease_before_it_has_heard_the_controller(bool restartsWitness)
    {
        Start(new(0, 0, 3));
        _world.Links.Block(Controller.Node, _leader.Node);
        Pause(1500, _leader);
        Assert.NotEqual(_leader.Id, State.Leader.Value);
        if (restartsWitness)
        {
            _followers[0].Stop(SimulatedEnd.Kill);
            _cluster.Revive();
        }

        Run(2500);
        Assert.Equal(ErrorCode.RequestTimedOut, _client.Produce(_leader, Topic, acks: 1).Error);

        _world.Links.HealAll();
        Await(_cluster.IsWhole);
        _client.CreateTopic(Admin, "pair", [_leader.Id, _followers[0].Id]);
        Run(2500);
        _followers[0].Node.Pause();
        MonotonicTime start = _world.Now;
        Assert.Equal(ErrorCode.None, _client.Produce(_leader, "pair", acks: 1).Error);
        Assert.InRange((_world.Now - start).TotalMilliseconds, 0, 100);
    }

    [Fact]
    public void On_ZooKeeper_a_minority_that_is_cut_off_does_not_replace_the_controller()
    {
        Start(new(0, 0, 5), isController: true);
        int epoch = ControllerEpoch;
        SimulatedBroker[] minority = [_cluster.Nodes[_leader.Id % 5], _cluster.Nodes[(_leader.Id + 1) % 5]];
        foreach (SimulatedBroker node in _cluster.Nodes.Except(minority))
        {
            Array.ForEach(minority, other => _world.Links.Cut(node.Node, other.Node));
        }

        Run(5000);
        Assert.Equal(epoch, ControllerEpoch);
    }

    [Theory]
    [InlineData(1, 3, false)]
    [InlineData(1, 7, false)]
    [InlineData(0, 3, false)]
    [InlineData(0, 3, true)]
    public void A_leader_whose_inbound_connections_are_blocked_gives_way(int voters, int brokers, bool isController)
    {
        Start(new(0, voters, brokers), isController);
        Assert.Equal(0, State.PartitionEpoch);
        MonotonicTime start = _world.Now;
        _cluster.Nodes.ForEach(node => _world.Links.Block(node.Node, _leader.Node));
        Await(() => _followers.All(node => !StateOn(node).Isr.Contains(new BrokerId(_leader.Id))));
        Assert.Equal(ErrorCode.None, _client.Produce(_followers[0], Topic).Error);
        Assert.InRange((_world.Now - start).TotalMilliseconds, 600, 1000);
        Assert.NotEqual(ErrorCode.None, _client.Produce(_leader, Topic, acks: 1).Error);

        (int, int) epochs = (State.PartitionEpoch, ControllerEpoch);
        Run(15_000);
        Assert.Equal(epochs, (State.PartitionEpoch, ControllerEpoch));
        _world.Links.HealAll();
        Await(_cluster.IsWhole);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_broker_that_is_cut_off_sends_its_clients_away_but_serves_those_that_return(int voters)
    {
        Start(new(0, voters, 3));
        SimulatedClient connection = _client.Connect(_leader);
        Assert.NotNull(_client.TryAsk<MetadataResponse>(connection, new MetadataRequest(), 9));
        _cluster.Nodes.ForEach(node => _world.Links.Cut(node.Node, _leader.Node));
        Run(1200);
        Assert.Null(_client.TryAsk<MetadataResponse>(connection, new MetadataRequest(), 9));
        Assert.NotNull(_client.TryAsk<MetadataResponse>(_leader, new MetadataRequest(), 9));
    }

    [Fact]
    public void The_only_survivor_acknowledges_alone_after_a_session_timeout()
    {
        Start(new(3, 0, 0));
        Array.ForEach(_followers, static follower => follower.Node.Pause());
        Run(1000);
        Assert.Equal(ErrorCode.RequestTimedOut, _client.Produce(_leader, Topic, acks: 1).Error);
        MonotonicTime start = _world.Now;
        Assert.Equal(ErrorCode.None, _client.Produce(_leader, Topic, acks: 1).Error);
        Assert.InRange((_world.Now - start).TotalSeconds, 3, 4);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void Repeated_alarms_back_off_for_a_while(int voters)
    {
        Start(new(0, voters, 3));
        bool LeavesIsr()
        {
            int before = State.PartitionEpoch;
            Pause(800, _leader);
            Run(4000);
            return State.PartitionEpoch != before;
        }

        Assert.Equal([true, true, false, false], [LeavesIsr(), LeavesIsr(), LeavesIsr(), LeavesIsr()]);
        Run(60_000);
        Assert.True(LeavesIsr());
    }

    [Fact]
    public void A_broker_with_a_longer_timeout_than_its_witnesses_stays_in_sync()
    {
        Start(new(0, 1, 3));
        _followers[0].OwnProperties = "barnabas.silence.timeout.ms=30000";
        _followers[0].Stop(SimulatedEnd.Kill);
        Run(1000);
        _cluster.Revive();
        Await(_cluster.IsWhole);

        int epoch = State.PartitionEpoch;
        Run(20_000);
        Assert.Equal((epoch, 3), (State.PartitionEpoch, State.Isr.Length));
    }

    [Fact]
    public void An_only_replica_needs_no_witnesses_to_refuse_an_offset()
    {
        Start(new(0, 1, 3));
        _client.CreateTopic(_leader, "single", [_leader.Id]);
        Array.ForEach(_followers, follower => _world.Links.Cut(follower.Node, _leader.Node));
        Run(3000);

        FetchRequest fetch = new();
        fetch.Topics.Add(new() { Topic = "single", Partitions = [new() { FetchOffset = 9, PartitionMaxBytes = 99 }] });
        FetchResponse response = _client.Ask<FetchResponse>(_leader, fetch, 11);
        Assert.Equal(ErrorCode.OffsetOutOfRange, (ErrorCode)response.Responses[0].Partitions[0].ErrorCode);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void Without_the_detection_the_session_timeout_applies(int voters)
    {
        Start(new(0, voters, 3) { Properties = "barnabas.death.detection.enable=false" });
        Pause(voters > 0 ? 6000 : 3000, _leader);
        Assert.Equal((_leader.Id, 3), (State.Leader.Value, State.Isr.Length));
    }

    private static PartitionImage StateOn(SimulatedBroker node) =>
        node.Image.Topics.TryGet(Topic, out TopicImage? topic) && topic.TryGetPartition(0, out PartitionImage? state)
            ? state
            : throw new InvalidOperationException();

    /// <param name="layout">Without voters the cluster runs on ZooKeeper.</param>
    /// <param name="isController">Whether the leader of the partition is the active controller.</param>
    private void Start(ClusterLayout layout, bool isController = false, int seed = 1)
    {
        layout = layout.Voters > 0 ? layout : layout with { ZooKeepers = 1, HasDynamicVoters = false };
        _world = new SimulatedWorld((ulong)seed);
        _cluster = new SimulatedCluster(_world, layout, new Findings(_world));
        _client = new ScriptedClient(_world);
        _cluster.Revive();
        Await(_cluster.IsWhole);
        _leader = _cluster.Brokers.First(node => (node == Controller) == isController);
        _followers = [.. _cluster.Brokers.Where(node => node != _leader).OrderBy(node => node == Admin).TakeLast(2)];
        _client.CreateTopic(Admin, Topic, [_leader.Id, .. _followers.Select(static node => node.Id)]);
        Run(7000);
        Assert.Equal(ErrorCode.None, _client.Produce(_leader, Topic).Error);
    }

    private SimulatedBroker CoordinatorOf(string transactionalId)
    {
        FindCoordinatorRequest find = new() { Key = transactionalId, KeyType = 1 };
        FindCoordinatorResponse found = null!;
        Await(() => (found = _client.Ask<FindCoordinatorResponse>(_leader, find, 3)).ErrorCode == 0);
        return _cluster.Brokers.Single(node => node.Id == found.NodeId);
    }

    private void Pause(int milliseconds, params SimulatedBroker[] nodes)
    {
        Array.ForEach(nodes, static node => node.Node.Pause());
        Run(milliseconds);
        Array.ForEach(nodes, static node => node.Node.Resume());
    }

    private void Run(int milliseconds) => _world.RunFor(TimeSpan.FromMilliseconds(milliseconds));

    private void Await(Func<bool> condition) => Assert.True(_cluster.Settle(condition, "settle"), _cluster.Describe());
}
