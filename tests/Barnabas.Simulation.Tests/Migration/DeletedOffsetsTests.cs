using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A group does not start on a new topic where it left a deleted one of the same name.</summary>
public sealed class DeletedOffsetsTests
{
    private const string Topic = BrokerRig.Topic;

    private readonly DualWriteRig _rig = new DualWriteRig().Migrate();

    private BrokerRig Cluster => _rig.Cluster;

    [Fact]
    public void A_deletion_before_a_failover_removes_the_offsets()
    {
        Prepare();
        Cluster.World.Links.Cut(_rig.Quorum.Controllers[0].Node, Cluster.Ensemble.Machines[0]);
        Delete(Topic);
        _rig.Quorum.Restart();
        Cluster.World.Links.HealAll();
        _rig.Quorum.WaitFor(MigrationPhases.DualWrite);
        _rig.Pause();

        Assert.Equal(-1, Committed());
    }

    [Fact]
    public void So_does_one_that_the_coordinator_missed_while_it_had_no_session()
    {
        _rig.Pause();
        CreateOffsetsTopic(minInSync: 1, 1);
        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [2]));
        Commit();
        Cluster.World.Links.Isolate(Cluster[1].Node);
        Cluster.World.RunFor(TimeSpan.FromSeconds(40));
        Delete(Topic);
        _rig.Pause();
        _rig.Quorum.Restart();
        Cluster.World.Links.Isolate(Cluster[1].Node);
        Cluster.World.Links.Heal(Cluster[1].Node, Cluster.Ensemble.Machines[0]);
        Cluster.Await(() => Cluster.Tree.Get(ZnodePaths.Broker(new(1))) is not null);
        _rig.Pause();
        Cluster.World.Links.HealAll();
        Cluster.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [2]));

        Assert.Equal(-1, Committed());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void They_are_removed_while_too_few_replicas_are_in_sync(bool restarts)
    {
        Prepare();
        _rig.Stop(2);
        Delete(Topic);
        _rig.Pause();
        Assert.Equal(-1, Committed());
        if (restarts)
        {
            _rig.Stop(1);
            _rig.Start(1);
        }

        _rig.Start(2);
        Cluster.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [1]));

        Assert.Equal(-1, Committed());
    }

    [Fact]
    public void A_coordinator_beside_Kafka_keeps_both_its_sessions_while_its_reactors_are_blocked()
    {
        _rig.Stop(2);
        Cluster[2].HasOffsetsTakeover = false;
        _rig.Start(2);
        _rig.Pause();
        CreateOffsetsTopic(minInSync: 1, 1, 2);
        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [2]));
        Commit();
        _rig.Pause();
        long epoch = Cluster.EpochOf(1);

        Cluster[1].Node.BlockAll("reactor", TimeSpan.FromSeconds(60));
        Delete(Topic);
        Cluster.World.RunFor(TimeSpan.FromSeconds(55));
        Assert.Equal((epoch, false), (Cluster.EpochOf(1), _rig.Quorum.Image.Brokers[new BrokerId(1)].Fenced));
        Cluster.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [2]));
        Assert.Equal((epoch, -1), (Cluster.EpochOf(1), Committed()));
    }

    private void Prepare()
    {
        _rig.Pause();
        CreateOffsetsTopic(minInSync: 2, 1, 2);
        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [1]));
        Commit();
        Assert.Equal(6, Committed());
    }

    private void CreateOffsetsTopic(int minInSync, params List<int> replicas)
    {
        CreateTopicsRequest.CreatableTopic topic =
            new() { Name = "__consumer_offsets", NumPartitions = -1, ReplicationFactor = -1 };
        topic.Configs.Add(new() { Name = "min.insync.replicas", Value = $"{minInSync}" });
        for (int number = 0; number < SimulatedBroker.OffsetsPartitions; number++)
        {
            topic.Assignments.Add(new() { PartitionIndex = number, BrokerIds = replicas });
        }

        CreateTopicsRequest request = new() { Topics = [topic] };
        Assert.Equal(0, Cluster.Ask<CreateTopicsResponse>(1, request, 7).Topics[0].ErrorCode);
        _rig.Pause();
    }

    private void Delete(string name) => Assert.Equal(
        0,
        _rig.Quorum.AskOnce<DeleteTopicsResponse>(new DeleteTopicsRequest { TopicNames = [name] }, 5)!
            .Responses[0].ErrorCode);

    private void Commit()
    {
        OffsetCommitRequest request = new()
        {
            GroupId = "g",
            Topics = [new() { Name = Topic, Partitions = [new() { CommittedOffset = 6 }] }],
        };
        Assert.Equal(0, Cluster.Ask<OffsetCommitResponse>(1, request, 8).Topics[0].Partitions[0].ErrorCode);
    }

    private long Committed()
    {
        OffsetFetchRequest request = new()
        {
            Groups = [new() { GroupId = "g", Topics = [new() { Name = Topic, PartitionIndexes = [0] }] }],
        };
        return Cluster.Ask<OffsetFetchResponse>(1, request, 8).Groups[0].Topics[0].Partitions[0].CommittedOffset;
    }
}
