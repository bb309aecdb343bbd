using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

/// <summary>Offsets without topic ids, whose topic is deleted while no tombstone can be written.</summary>
public sealed class DroppedOffsetTests
{
    private readonly GroupWorld _world = new(new GroupCoordinatorOptions { StoresTopicIds = false });
    private readonly TestGroup _group;

    public DroppedOffsetTests()
    {
        _group = _world.Group("g");
        _group.Commit("orders", 0, 7);
        _group.Commit("orders", 1, 7);
        _group.Commit("payments", 0, 8);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void They_are_hidden_at_once_and_removed_later(bool reloads)
    {
        _world.Log.AppendError = ErrorCode.NotEnoughReplicas;
        Delete();
        if (reloads)
        {
            _world.GainAll(new LeaderEpoch(2));
        }

        _world.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal(-1, _group.Fetch("orders", 0));
        Assert.Equal("payments", Assert.Single(_group.FetchAsync(null, 0).Reply.Groups[0].Topics).Name);

        _world.Log.AppendError = ErrorCode.None;
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 1, 2));
        _world.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal([-1, 2, 8], Offsets(_world.FailOver()));
    }

    [Fact]
    public void They_stay_hidden_while_the_tombstones_are_not_committed()
    {
        _world.Log.HoldsHighWatermark = true;
        Delete();

        _world.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal([-1, -1, 8], Offsets(_world));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_offset_stays_hidden_while_its_successor_is_not_committed(bool isMigrated)
    {
        GroupWorld world = isMigrated ? Migrated() : _world;
        TestGroup group = world.Group("g");
        world.Log.HoldsHighWatermark = true;
        group.CommitAsync("orders", 0, 9);
        Delete(world);

        Assert.Equal([-1, -1, 8], Offsets(world));
        world.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal([-1, -1, 8], Offsets(world));

        group.CommitAsync("orders", 1, 2);
        world.Commit(group.Partition);
        Assert.Equal([-1, 2, 8], Offsets(world));
    }

    [Fact]
    public void A_request_does_not_queue_behind_the_wait_for_the_tombstones()
    {
        _world.Log.HoldsHighWatermark = true;
        _group.CommitAsync("payments", 0, 9);
        Offset beforeTombstones = _world.Log.LogEnd(_group.Partition);
        Delete();
        _world.Pass(TimeSpan.FromSeconds(6));
        Inbox<OffsetFetchResponse> stable = _group.FetchAsync("payments", 0, requireStable: true);
        Assert.False(stable.HasReply);

        _world.Coordinator.OnHighWatermark(_group.Partition, new LeaderEpoch(1), beforeTombstones);
        _world.Run();

        Assert.True(stable.HasReply);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_migration_they_are_still_removed_below_the_minimum_of_replicas(bool isLoading)
    {
        GroupWorld world = Migrated();
        (world.Log.AppendError, world.Log.IsOnlyBelowMinInSync) = (ErrorCode.NotEnoughReplicas, true);
        if (isLoading)
        {
            world.LoaderIsStuck = true;
            world.GainAll(new LeaderEpoch(2));
        }

        Delete(world);
        world.LoaderIsStuck = false;
        world.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal([-1, -1, 8], Offsets(world.FailOver()));
    }

    [Fact]
    public void Offsets_with_a_topic_id_get_no_tombstone_below_the_minimum_of_replicas()
    {
        var world = new GroupWorld();
        TestGroup group = world.Group("g");
        group.Commit("orders", 0, 7);
        Offset end = world.Log.LogEnd(group.Partition);
        (world.Log.AppendError, world.Log.IsOnlyBelowMinInSync) = (ErrorCode.NotEnoughReplicas, true);

        Delete(world);
        world.Topics.Ids["orders"] = new Uuid(2, 100);
        world.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal(end, world.Log.LogEnd(group.Partition));
        Assert.Equal(-1, group.Fetch("orders", 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_deletion_during_a_load_spares_a_commit_right_after_it(bool isMigrated)
    {
        GroupWorld world = isMigrated ? Migrated() : _world;
        world.LoaderIsStuck = true;
        world.GainAll(new LeaderEpoch(2));
        Delete(world);
        world.LoaderIsStuck = false;
        world.Run();
        Assert.Equal(ErrorCode.None, world.Group("g").Commit("orders", 1, 7));

        Assert.Equal([-1, 7, 8], Offsets(world));
        world.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal([-1, 7, 8], Offsets(world.FailOver()));
    }

    /// <summary>One change of the metadata has the deletion and the epoch.</summary>
    [Fact]
    public void A_deletion_just_before_the_same_leader_hears_of_its_next_epoch_is_not_forgotten()
    {
        (_world.Log.IsReplaced, _world.Log.AppendError) = (true, ErrorCode.NotLeaderOrFollower);
        Delete();
        (_world.Log.IsReplaced, _world.Log.AppendError) = (false, ErrorCode.None);

        _world.GainAll(new LeaderEpoch(2));
        _world.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal([-1, -1, 8], Offsets(_world.FailOver()));
    }

    [Fact]
    public void Members_keep_their_sessions_while_the_tombstones_are_not_committed()
    {
        (List<string> members, int generation) = _group.Stabilize(1);
        _world.Log.HoldsHighWatermark = true;
        Delete();

        Assert.Equal(ErrorCode.None, _group.Heartbeat(members[0], generation));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void What_another_leader_has_accepted_meanwhile_is_kept(bool isMigrated)
    {
        GroupWorld world = isMigrated ? Migrated() : _world;
        world.LoaderIsStuck = true;
        world.GainAll(new LeaderEpoch(2));
        Delete(world);
        world.Coordinator.OnLeadershipLost(_group.Partition, new LeaderEpoch(3));
        world.LoaderIsStuck = false;
        world.Run();
        Assert.Equal(ErrorCode.None, _world.FailOver().Group("g").Commit("orders", 1, 2));

        world.GainAll(new LeaderEpoch(4));
        world.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal(2, world.Group("g").Fetch("orders", 1));
    }

    private static List<long> Offsets(GroupWorld world)
    {
        TestGroup group = world.Group("g");
        return [group.Fetch("orders", 0), group.Fetch("orders", 1), group.Fetch("payments", 0)];
    }

    private static void Delete(GroupWorld world)
    {
        world.Coordinator.OnTopicsDeleted([new DeletedTopic("orders", TestTopics.Orders)]);
        world.Run();
    }

    private void Delete() => Delete(_world);

    /// <summary>A coordinator in KRaft mode on the same log.</summary>
    private GroupWorld Migrated() => new(new GroupCoordinatorOptions(), _world.Log, _world.Clock);
}
