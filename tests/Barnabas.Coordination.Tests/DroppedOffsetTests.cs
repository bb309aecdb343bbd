using Barnabas.Kernel;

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

    [Fact]
    public void A_deletion_during_a_load_spares_a_commit_right_after_it()
    {
        _world.LoaderIsStuck = true;
        _world.GainAll(new LeaderEpoch(2));
        Delete();
        _world.LoaderIsStuck = false;
        _world.Run();
        Assert.Equal(ErrorCode.None, _group.Commit("orders", 1, 7));

        Assert.Equal([-1, 7, 8], Offsets(_world));
        _world.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal([-1, 7, 8], Offsets(_world.FailOver()));
    }

    [Fact]
    public void Members_keep_their_sessions_while_the_tombstones_are_not_committed()
    {
        (List<string> members, int generation) = _group.Stabilize(1);
        _world.Log.HoldsHighWatermark = true;
        Delete();

        Assert.Equal(ErrorCode.None, _group.Heartbeat(members[0], generation));
    }

    [Fact]
    public void What_another_leader_has_accepted_meanwhile_is_kept()
    {
        _world.LoaderIsStuck = true;
        _world.GainAll(new LeaderEpoch(2));
        Delete();
        _world.Coordinator.OnLeadershipLost(_group.Partition, new LeaderEpoch(3));
        _world.LoaderIsStuck = false;
        _world.Run();
        Assert.Equal(ErrorCode.None, _world.FailOver().Group("g").Commit("orders", 1, 2));

        _world.GainAll(new LeaderEpoch(4));
        _world.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal(2, _group.Fetch("orders", 1));
    }

    private static List<long> Offsets(GroupWorld world)
    {
        TestGroup group = world.Group("g");
        return [group.Fetch("orders", 0), group.Fetch("orders", 1), group.Fetch("payments", 0)];
    }

    private void Delete()
    {
        _world.Coordinator.OnTopicsDeleted([new DeletedTopic("orders", TestTopics.Orders)]);
        _world.Run();
    }
}
