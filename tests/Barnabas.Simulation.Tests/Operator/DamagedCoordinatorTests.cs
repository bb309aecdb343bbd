using System.Buffers.Binary;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>An outdated batch of <c>__consumer_offsets</c> is damaged on one replica.</summary>
public sealed class DamagedCoordinatorTests
{
    private const string Topic = "orders";
    private const string Offsets = "__consumer_offsets";
    private const long Committed = 100;

    private readonly SimulatedWorld _world = new(1);
    private ScriptedClient _client = null!;
    private SimulatedCluster _cluster = null!;

    private PartitionImage State => _cluster.Newest(Offsets, 0)!;

    private SimulatedBroker Leader => _cluster.Nodes[State.Leader.Value - 1];

    [Theory]
    [MemberData(nameof(UnwritableDiskTests.Controllers), MemberType = typeof(UnwritableDiskTests))]
    public void An_intact_replica_takes_over(string mode, bool reports)
    {
        Start(mode, reports, "offsets.topic.replication.factor=2");
        AssertTakeover(Damage);
    }

    [Theory]
    [InlineData("kraft")]
    [InlineData("zookeeper")]
    public void A_broker_starts_although_its_replica_cannot_be_opened(string mode)
    {
        Start(mode, true, "offsets.topic.replication.factor=2");
        SimulatedBroker follower = _cluster.Brokers.First(broker => broker != Leader);
        Assert.True(follower.Close(TimeSpan.FromSeconds(60)));
        using (IDiskFile file = follower.Node.Disk.Open($"/data/{Offsets}-0/partition.metadata", FileOpening.ReadWrite))
        {
            file.Write("junk"u8, 0);
        }

        follower.Start();
        _world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal((true, null), (follower.IsReady, follower.Failure));
        Assert.Equal((ErrorCode.None, Committed), FetchOffset());
    }

    // A read of 1,000 bytes ends with one of these batches.
    [Theory]
    [InlineData(5, 65_536)]
    [InlineData(6, Committed - 1)]
    [InlineData(7, Committed - 1)]
    [InlineData(8, Committed - 1)]
    public void An_intact_replica_takes_over_from_one_with_a_raised_base_offset(int batch, long baseOffset)
    {
        Start("kraft", true, "offsets.topic.replication.factor=2\noffsets.load.buffer.size=1000");
        AssertTakeover(node =>
        {
            using IDiskFile file = node.Node.Disk.Open($"/data/{Offsets}-0/{0:D20}.log", FileOpening.ReadWrite);
            byte[] bytes = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(bytes, baseOffset);
            Assert.InRange(1000 / (file.Length / Committed), 7, 9);
            file.Write(bytes, file.Length / Committed * batch);
        });
    }

    [Theory]
    [InlineData("true", ErrorCode.NotCoordinator)]
    [InlineData("false", ErrorCode.None)]
    public void The_only_replica_is_loaded_if_the_operator_accepts_the_damage(string checksCrcs, ErrorCode expected)
    {
        Start("kraft", true, $"offsets.topic.replication.factor=1\nbarnabas.coordinator.check.crcs={checksCrcs}");
        Damage(Leader);
        Restart(Leader);
        Assert.Equal((expected, expected == ErrorCode.None ? Committed : null), FetchOffset());
    }

    private static void Damage(SimulatedBroker node)
    {
        const int CrcPosition = 17;
        using IDiskFile file =
            node.Node.Disk.Open($"/data/{Offsets}-0/{0:D20}.log", FileOpening.ReadWrite);
        file.Write("junk"u8, CrcPosition);
    }

    private void AssertTakeover(Action<SimulatedBroker> damage)
    {
        SimulatedBroker preferred = Leader;
        Restart(preferred);
        damage(preferred);
        LeaderEpoch before = State.LeaderEpoch;

        _client.Ask<ElectLeadersResponse>(
            _cluster.Brokers.First(broker => broker != preferred),
            new ElectLeadersRequest { TopicPartitions = null, TimeoutMs = 5000 },
            2);
        _world.RunFor(TimeSpan.FromSeconds(5));

        Assert.NotEqual(before, State.LeaderEpoch);
        Assert.NotSame(preferred, Leader);
        Assert.Equal((ErrorCode.None, Committed), FetchOffset());
        Await(_cluster.IsWhole);
    }

    private void Start(string mode, bool reports, string properties)
    {
        ClusterLayout layout = mode == "zookeeper"
            ? new(0, 0, 2) { ZooKeepers = 1 }
            : new(0, 1, 2) { Release = mode == "kraft" ? null : mode };
        layout = layout with
        {
            Properties = $"offsets.topic.num.partitions=1\nauto.leader.rebalance.enable=false\n{properties}",
        };
        _cluster = new SimulatedCluster(_world, layout, new Findings(_world));
        _client = new ScriptedClient(_world);
        foreach (SimulatedBroker node in _cluster.Nodes)
        {
            node.ReportsUnwritable = reports;
            node.Start();
            _world.RunFor(TimeSpan.FromSeconds(1));
        }

        Await(_cluster.IsWhole);
        SimulatedBroker first = _cluster.Brokers.First();
        _client.CreateTopic(first, Topic, [first.Id]);
        _client.Ask<FindCoordinatorResponse>(first, new FindCoordinatorRequest { Key = "g" }, 3);
        _world.RunFor(TimeSpan.FromSeconds(2));
        for (long offset = 1; offset <= Committed; offset++)
        {
            OffsetCommitRequest commit = new() { GroupId = "g" };
            commit.Topics.Add(new() { Name = Topic, Partitions = [new() { CommittedOffset = offset }] });
            Assert.Equal(0, _client.Ask<OffsetCommitResponse>(Leader, commit, 8).Topics[0].Partitions[0].ErrorCode);
        }
    }

    private void Restart(SimulatedBroker node)
    {
        Assert.True(node.Close(TimeSpan.FromSeconds(60)));
        node.Start();
        Await(_cluster.IsWhole);
        _world.RunFor(TimeSpan.FromSeconds(2));
    }

    private (ErrorCode Error, long? Offset) FetchOffset()
    {
        OffsetFetchResponse response =
            _client.Ask<OffsetFetchResponse>(Leader, new OffsetFetchRequest { GroupId = "g", Topics = null }, 7);
        return ((ErrorCode)response.ErrorCode, response.Topics.FirstOrDefault()?.Partitions[0].CommittedOffset);
    }

    private void Await(Func<bool> condition) => Assert.True(_cluster.Settle(condition, "settle"), _cluster.Describe());
}
