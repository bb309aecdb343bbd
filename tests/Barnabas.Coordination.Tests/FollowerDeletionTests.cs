using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

/// <summary>Offsets of ZooKeeper mode, whose topic is deleted while their next coordinator is a follower.</summary>
public sealed class FollowerDeletionTests
{
    private static readonly Uuid OtherId = new(2, 100);

    private readonly GroupWorld _world = new(new GroupCoordinatorOptions { StoresTopicIds = false });
    private readonly TestGroup _group;

    public FollowerDeletionTests()
    {
        _group = _world.Group("g");
        _group.Commit("orders", 0, 7);
        _group.Commit("orders", 1, 7);
        _group.Commit("payments", 0, 8);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void They_are_removed_when_it_takes_over(bool isCreatedBefore)
    {
        DeleteAsFollower();
        if (isCreatedBefore)
        {
            _world.Topics.Ids["orders"] = OtherId;
        }

        _world.GainAll(new LeaderEpoch(3));
        _world.Run();
        _world.Topics.Ids["orders"] = OtherId;

        Assert.Equal([-1, -1, 8], Offsets(_world));
        _world.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal([-1, -1, 8], Offsets(_world.FailOver()));
    }

    [Fact]
    public void A_follower_that_lags_keeps_the_offsets_of_a_new_topic_that_it_does_not_know_yet()
    {
        _world.Topics.Ids["orders"] = OtherId;
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 1, 2));
        DeleteAsFollower();

        _world.GainAll(new LeaderEpoch(3));
        _world.Pass(TimeSpan.FromMinutes(1));
        _world.Topics.Ids["orders"] = OtherId;

        Assert.Equal([-1, 2, 8], Offsets(_world));
    }

    /// <summary>A commit for a topic without an id has no hint, like one that Apache Kafka has accepted.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(600_000)]
    public void Those_without_a_hint_are_removed_if_the_follower_had_them_at_its_start(long clockAheadMs)
    {
        _world.Topics.Ids["orders"] = Uuid.Zero;
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 0, 5));
        _world.Pass(TimeSpan.FromSeconds(1));
        GroupCoordinatorOptions options = _world.Options with
        {
            StartedAtMs = _world.Clock.UnixMilliseconds + clockAheadMs,
            LogEndsAtStart = new Dictionary<int, long> { [_group.Partition] = 4 },
        };
        _world.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 1, 2));

        GroupWorld next = new(options, _world.Log, _world.Clock);
        next.Coordinator.OnLeadershipLost(_group.Partition, new LeaderEpoch(2));
        next.Run();
        next.Topics.Ids["orders"] = OtherId;
        next.Coordinator.OnTopicsDeleted([new DeletedTopic("orders", TestTopics.Orders)]);
        next.Run();
        next.GainAll(new LeaderEpoch(3));
        next.Run();

        Assert.Equal([-1, 2, 8], Offsets(next));
    }

    [Fact]
    public void So_are_those_of_a_leader_that_was_replaced_before_the_deletion()
    {
        _world.Topics.Ids["orders"] = Uuid.Zero;
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 0, 5));
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 1, 2));
        _world.Coordinator.OnLeadershipLost(_group.Partition, new LeaderEpoch(2));
        _world.Run();
        _world.Topics.Ids["orders"] = OtherId;

        _world.Coordinator.OnTopicsDeleted(
            [new DeletedTopic("orders", TestTopics.Orders)], new Dictionary<int, long> { [_group.Partition] = 4 });
        _world.Run();
        _world.GainAll(new LeaderEpoch(3));
        _world.Run();

        Assert.Equal([-1, 2, 8], Offsets(_world));
    }

    [Fact]
    public void A_topic_that_is_back_with_its_id_keeps_them()
    {
        DeleteAsFollower();
        _world.Topics.Ids["orders"] = TestTopics.Orders;

        _world.GainAll(new LeaderEpoch(3));
        _world.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal([7, 7, 8], Offsets(_world));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_topic_whose_id_changes_without_a_deletion_keeps_them(bool isMigrated)
    {
        GroupWorld next = new(new GroupCoordinatorOptions { StoresTopicIds = isMigrated }, _world.Log, _world.Clock);
        next.Topics.Ids["orders"] = OtherId;

        next.GainAll(new LeaderEpoch(3));
        next.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal([7, 7, 8], Offsets(next));
    }

    [Fact]
    public void Hints_do_not_count_for_the_size_of_a_commit()
    {
        CommittedOffset committed = new(-1, 5, -1, "", 1, new OffsetTerms(Uuid.Zero, null));
        CoordinatorResult plain = CoordinatorResult.Write([GroupRecords.Offset("g", "orders", 0, committed, false)]);
        int next = 0;
        int size = new CoordinatorBatchWriter(_world.Options.Codecs).Write(plain, ref next, 1000, timestamp: 1).Length;

        _world.Log.BatchBytesMax = size - 1;
        Assert.NotEqual(ErrorCode.None, _group.Commit("orders", 0, 5));
        _world.Log.BatchBytesMax = size;
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 0, 5));
        DeleteAsFollower();
        _world.GainAll(new LeaderEpoch(3));
        _world.Run();
        _world.Topics.Ids["orders"] = OtherId;

        Assert.Equal([-1, -1, 8], Offsets(_world));
    }

    [Fact]
    public void A_large_commit_stays_within_the_limit_by_compression()
    {
        OffsetTerms terms = new(TestTopics.Orders, null);
        CoordinatorResult commit = CoordinatorResult.Write(
            [
                .. Enumerable.Range(0, 100).Select(number =>
                    GroupRecords.Offset("g", "t", number, new(-1, number, -1, "", 1, terms), false)),
            ],
            completion: null);
        CoordinatorBatchWriter writer = new(new CompressionCodecs(new GzipCodec()));
        int next = 0;

        Memory<byte> batch = writer.Write(commit, ref next, 5000, timestamp: 1);

        Assert.Equal(100, next);
        Assert.InRange(batch.Length, 100, 5000);
    }

    [Theory]
    [InlineData(1, -1)]
    [InlineData(6, 7)]
    public void A_deletion_is_forgotten_only_after_many_more_and_some_minutes(int minutes, long offset)
    {
        DeleteAsFollower();
        _world.Pass(TimeSpan.FromMinutes(minutes));
        _world.Coordinator.OnTopicsDeleted(
            [.. Enumerable.Range(1, 10_000).Select(static number => new DeletedTopic($"t{number}", new(3, number)))]);
        _world.Run();

        _world.GainAll(new LeaderEpoch(3));
        _world.Run();
        _world.Topics.Ids["orders"] = OtherId;

        Assert.Equal([offset, offset, 8], Offsets(_world));
    }

    private static List<long> Offsets(GroupWorld world)
    {
        TestGroup group = world.Group("g");
        return [group.Fetch("orders", 0), group.Fetch("orders", 1), group.Fetch("payments", 0)];
    }

    private void DeleteAsFollower()
    {
        _world.Coordinator.OnLeadershipLost(_group.Partition, new LeaderEpoch(2));
        _world.Run();
        _world.Topics.Ids.Remove("orders");
        _world.Coordinator.OnTopicsDeleted([new DeletedTopic("orders", TestTopics.Orders)]);
        _world.Run();
    }
}
