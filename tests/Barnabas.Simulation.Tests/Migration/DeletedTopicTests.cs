using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Dual write: the name of a deleted topic is free only when no broker takes records for it.</summary>
public sealed class DeletedTopicTests
{
    private const string Topic = BrokerRig.Topic;

    private static readonly TimeSpan Long = TimeSpan.FromSeconds(40);

    private readonly DualWriteRig _rig = new DualWriteRig().Migrate();

    public DeletedTopicTests()
    {
        _rig.Pause();
        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [2]));
        Assert.Equal(ErrorCode.None, Cluster.Produce(2));
    }

    private BrokerRig Cluster => _rig.Cluster;

    private SimulatedNode Ensemble => Cluster.Ensemble.Machines[0];

    [Fact]
    public void Without_a_fault_it_is_free_at_once()
    {
        Delete();
        Assert.NotEqual(ErrorCode.None, Cluster.Produce(2));

        Assert.Equal([ErrorCode.None], Create(Topic));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void It_is_taken_until_the_old_leader_has_seen_the_deletion(bool isEnsembleAway, bool failsOver)
    {
        CutOff(isEnsembleAway ? Ensemble : Cluster[2].Node);
        Delete();
        if (failsOver)
        {
            _rig.Quorum.Restart();
        }

        Assert.Equal([ErrorCode.RequestTimedOut], Create(Topic));
        Cluster.World.RunFor(Long);
        Assert.Equal([ErrorCode.RequestTimedOut], Create(Topic));
        Assert.Equal(ErrorCode.None, Cluster.Produce(2));

        Cluster.World.Links.HealAll();
        for (MonotonicTime deadline = Cluster.World.Now + Long; Create(Topic) is not [ErrorCode.None];)
        {
            Assert.True(Cluster.World.Now < deadline);
            Cluster.World.RunFor(TimeSpan.FromMilliseconds(20));
        }

        Assert.True(Cluster.Offset(2, -1) <= 0);
    }

    [Theory]
    [InlineData(true, ErrorCode.BrokerNotAvailable)]
    [InlineData(false, ErrorCode.None)]
    public void Without_a_timeout_it_is_free_once_the_deletion_was_sent(bool isEnsembleAway, ErrorCode expected)
    {
        CutOff(isEnsembleAway ? Ensemble : Cluster[2].Node);
        Delete();
        CreateTopicsRequest request = MigrationRig.NewTopic(Topic);
        request.TimeoutMs = 0;

        Assert.Equal((short)expected, _rig.Quorum.AskOnce<CreateTopicsResponse>(request, 7)!.Topics[0].ErrorCode);
        _rig.Pause();
        Assert.Equal(expected == ErrorCode.None, _rig.Quorum.Image.Topics.TryGet(Topic, out _));
    }

    [Fact]
    public void The_old_leader_stops_although_a_new_controller_knows_nothing_of_the_topic()
    {
        CutOff(Ensemble);
        Delete();
        _rig.Quorum.Restart();
        Cluster.World.Links.HealAll();

        _rig.Quorum.WaitFor(MigrationPhases.DualWrite);
        _rig.Pause();

        Assert.NotEqual(ErrorCode.None, Cluster.Produce(2));
    }

    [Fact]
    public void A_controller_that_is_starting_lets_no_creation_pass()
    {
        CutOff(Ensemble);
        Delete();
        _rig.Quorum.Restart();

        for (int client = 0; client < 500; client++)
        {
            _rig.Quorum.Send<CreateTopicsResponse>(
                $"client-{client}", _rig.Quorum.AddressOf(0), MigrationRig.NewTopic(Topic), 7, static _ => { });
            Cluster.World.RunFor(TimeSpan.FromMilliseconds(0.5));
        }

        _rig.Pause();
        Assert.Equal([ErrorCode.RequestTimedOut], Create(Topic));
    }

    [Fact]
    public void Other_names_are_not_delayed()
    {
        CutOff(Ensemble);
        Delete();
        MonotonicTime start = Cluster.World.Now;

        Assert.Equal([ErrorCode.RequestTimedOut, ErrorCode.None], Create(Topic, "orders"));
        Delete("orders");
        Assert.Equal([ErrorCode.None], Create("prices"));

        Assert.InRange(Cluster.World.Now - start, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void A_creation_that_overtakes_the_response_to_the_deletion_is_refused()
    {
        CutOff(Ensemble);
        DeleteTopicsRequest request = new() { Topics = [new() { TopicId = _rig.Quorum.Image.Topics.All.First().Id }] };
        _rig.Quorum.Send<DeleteTopicsResponse>("other", _rig.Quorum.AddressOf(0), request, 6, static _ => { });

        ErrorCode error;
        do
        {
            error = Create(Topic)[0];
        }
        while (error == ErrorCode.TopicAlreadyExists);

        Assert.Equal(ErrorCode.RequestTimedOut, error);
    }

    [Fact]
    public void An_automatic_creation_is_refused_too()
    {
        CutOff(Cluster[2].Node);
        Delete();
        _rig.Pause();
        MetadataRequest request = new() { AllowAutoTopicCreation = true, Topics = [new() { Name = Topic }] };

        Cluster.Ask<MetadataResponse>(1, request, 9);
        _rig.Pause();
        Assert.Null(_rig.Partition);

        Cluster.World.Links.HealAll();
        Cluster.World.RunFor(Long);
        Cluster.Ask<MetadataResponse>(1, request, 9);
        Cluster.Await(() => _rig.Partition is not null);
    }

    [Fact]
    public void A_dead_broker_holds_it_only_until_its_sessions_have_ended()
    {
        Cluster.World.Links.Isolate(Cluster[2].Node);
        Cluster[2].Stop(SimulatedEnd.Kill);
        Delete();

        Cluster.World.RunFor(Long);

        Assert.Equal([ErrorCode.None], Create(Topic));
    }

    [Fact]
    public void Its_successor_gets_no_partitions_until_a_returning_broker_has_seen_the_deletion()
    {
        Cluster.World.Links.Isolate(Cluster[2].Node);
        Cluster.World.RunFor(Long);
        Delete();
        Assert.Equal([ErrorCode.None], Create(Topic));
        Cluster.World.Links.HealAll();
        CutOff(Ensemble);
        Cluster.Await(() => !_rig.Quorum.Image.Brokers[new BrokerId(2)].Fenced);
        CreatePartitionsRequest request = new() { TimeoutMs = 5000 };
        request.Topics.Add(new() { Name = Topic, Count = 9, Assignments = null });

        CreatePartitionsResponse response = _rig.Quorum.AskOnce<CreatePartitionsResponse>(request, 3)!;

        Assert.Equal(ErrorCode.RequestTimedOut, (ErrorCode)response.Results[0].ErrorCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rollback_is_refused_while_it_is_taken(bool failsOver)
    {
        CutOff(Cluster[2].Node);
        Delete();
        if (failsOver)
        {
            _rig.Quorum.Restart();
            _rig.Quorum.WaitFor(MigrationPhases.DualWrite);
        }

        _rig.Quorum.Ask(MigrationAction.Rollback);

        _rig.Quorum.WaitFor(MigrationPhases.DualWrite, "broker 2: it has not confirmed the deletion");
    }

    [Fact]
    public void An_old_leader_that_returns_after_a_rollback_stops_when_it_hears_of_the_successor()
    {
        Cluster.World.Links.Isolate(Cluster[2].Node);
        Cluster.World.RunFor(Long);
        Delete();
        _rig.Quorum.Ask(MigrationAction.Rollback);
        _rig.Quorum.WaitFor(MigrationPhases.RolledBack);
        Cluster.World.RunFor(Long);
        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [1]));

        Cluster.World.Links.HealAll();
        Cluster.World.RunFor(Long);

        Assert.NotEqual(ErrorCode.None, Cluster.Produce(2));
        Assert.Equal(ErrorCode.None, Cluster.Produce(1));
    }

    [Fact]
    public void A_child_of_the_migration_znode_does_not_stall_a_rollback()
    {
        Cluster.Tree.Put($"{ZnodePaths.Migration}/note", "x");

        _rig.Quorum.Ask(MigrationAction.Rollback);

        _rig.Quorum.WaitFor(MigrationPhases.RolledBack);
        Assert.Null(Cluster.Tree.Get(ZnodePaths.Migration));
    }

    [Fact]
    public void An_unreadable_child_of_its_configuration_does_not_block_the_quorum()
    {
        Cluster.Tree.Put("/config/topics/t/owner", "x");
        Cluster.Tree.SetAcl(0, "/config/topics/t/owner", [new(ZnodePermissions.Write, "world", "anyone")]);

        Delete();

        Cluster.Await(() => Cluster.Tree.Get(ZnodePaths.Topic(Topic)) is null);
        _rig.Quorum.AssertSameMetadata();
    }

    [Fact]
    public void A_new_controller_leaves_an_emptied_configuration_alone()
    {
        Cluster.Tree.Put("/config/topics/emptied", """{"version":1,"config":{}}""");
        Cluster.Tree.Put("/config/topics/other", """{"version":1,"config":{"retention.ms":"1"}}""");

        _rig.Quorum.Restart();

        Cluster.Await(() => Cluster.Tree.Get("/config/topics/other") is null);
        Assert.NotNull(Cluster.Tree.Get("/config/topics/emptied"));
        _rig.Quorum.AssertSameMetadata();
    }

    private void CutOff(SimulatedNode node) => Cluster.World.Links.Cut(_rig.Quorum.Controllers[0].Node, node);

    private void Delete(string name = Topic) => Assert.Equal(
        0,
        _rig.Quorum.AskOnce<DeleteTopicsResponse>(new DeleteTopicsRequest { TopicNames = [name] }, 5)!
            .Responses[0].ErrorCode);

    private List<ErrorCode> Create(params string[] names)
    {
        CreateTopicsRequest request =
            new() { Topics = [.. names.Select(name => MigrationRig.NewTopic(name).Topics[0])] };
        return _rig.Quorum.Ask<CreateTopicsResponse>(request, 7, static response => response.Topics[0].ErrorCode)
            .Topics.ConvertAll(static topic => (ErrorCode)topic.ErrorCode);
    }
}
