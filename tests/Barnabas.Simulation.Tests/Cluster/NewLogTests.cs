using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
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

    [Fact]
    public void A_batch_that_waits_for_the_sync_is_not_overtaken()
    {
        Create("other-disk");
        _client.Produce(_leader, "other-disk");
        _leader.Node.BlockAll("topic-ids-", TimeSpan.FromSeconds(10));
        Create("new");
        NodeSeams seams = _world.AddNode("impatient").Start();
        SimulatedClient impatient = new(seams.Network.Reactors[0], _leader.Address, "impatient", new Findings(_world));
        byte[] batch = Values.ToBatch(new RecordBatchBuilder(SimulatedBroker.Codecs, 4096), new(), [1], seams.Time);
        ProduceRequest request = new() { Acks = 1, TimeoutMs = 5000 };
        request.TopicData.Add(new() { Name = "new", PartitionData = [new() { Records = batch }] });
        impatient.Reactor.Post(new Turn(() => impatient.Send<ProduceResponse>(request, 9, static _ => { })));
        _world.RunFor(TimeSpan.FromSeconds(1));
        impatient.Reactor.Post(new Turn(impatient.Disconnect));
        _world.RunFor(TimeSpan.FromSeconds(6));

        Assert.True(LogOf(_leader, "new") is { IsTopicIdDurable: true, LogEndOffset.Value: 0 });
        Assert.Equal((ErrorCode.None, 1L), _client.Produce(_leader, "new"));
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
