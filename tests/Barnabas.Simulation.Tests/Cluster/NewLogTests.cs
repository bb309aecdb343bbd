using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>The sync of a new log's topic id hangs, and other partitions go on.</summary>
public sealed class NewLogTests
{
    private readonly SimulatedWorld _world = new(1);
    private readonly ScriptedClient _client;
    private readonly SimulatedBroker _leader;
    private readonly SimulatedBroker _follower;

    public NewLogTests()
    {
        SimulatedCluster cluster = new(_world, new ClusterLayout(0, 1, 2) { Directories = 2 }, new Findings(_world));
        _client = new ScriptedClient(_world);
        cluster.Revive();
        Assert.True(cluster.Settle(cluster.IsWhole, "settle"));
        _leader = cluster.Brokers.Single(static node => node.Id == 2);
        _follower = cluster.Brokers.Single(static node => node.Id == 3);
        Create("old");
        Assert.Equal(ErrorCode.None, _client.Produce(_leader, "old").Error);
    }

    [Fact]
    public void A_follower_keeps_fetching()
    {
        Create("new");
        _follower.Node.BlockingDelayMax = TimeSpan.FromDays(1);
        _client.Produce(_leader, "new", acks: 1);
        _world.RunFor(TimeSpan.FromMilliseconds(100));

        Assert.Equal(ErrorCode.None, _client.Produce(_leader, "old").Error);
        Assert.False(LogOf(_follower, "new")!.IsTopicIdDurable);
    }

    [Fact]
    public void A_leader_syncs_on_its_other_disk()
    {
        _leader.Node.Block("topic-ids-0", TimeSpan.FromDays(1));
        Create("new");

        Assert.False(LogOf(_leader, "new")!.IsTopicIdDurable);
        Assert.Equal(ErrorCode.None, _client.Produce(_leader, "new").Error);
    }

    private static PartitionLog? LogOf(SimulatedBroker node, string topic) =>
        node.Gauges.Partitions.SingleOrDefault(partition => partition.Id.Topic == topic)?.Log;

    private void Create(string topic)
    {
        _client.CreateTopic(_leader, topic, [_leader.Id, _follower.Id]);
        Assert.True(_world.RunUntil(
            () => LogOf(_leader, topic) is not null && LogOf(_follower, topic) is not null, TimeSpan.FromSeconds(5)));
    }
}
