using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

/// <summary>Which responses wait while records stay above the high watermark, also after a reload.</summary>
public sealed class UncommittedRecordTests
{
    private readonly GroupWorld _world = new();
    private readonly TestGroup _group;
    private readonly TestGroup _other;

    public UncommittedRecordTests()
    {
        _group = _world.Group("g");
        _other = Enumerable.Range(0, 100).Select(i => _world.Group($"other{i}"))
            .First(other => other.Partition == _group.Partition);
        _group.Commit("orders", 0, 7);
        _other.Commit("payments", 0, 8);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_keep_their_sessions(bool reloads)
    {
        (List<string> members, int generation) = _other.Stabilize(1);
        _world.Log.HoldsHighWatermark = true;
        _group.CommitAsync("orders", 0, 9);

        Assert.Equal(ErrorCode.None, Next(reloads).Group(_other.Id).Heartbeat(members[0], generation));
    }

    [Fact]
    public void A_coordinator_that_may_have_been_replaced_does_not_prolong_them()
    {
        (List<string> members, int generation) = _other.Stabilize(1);
        (_world.Log.HoldsHighWatermark, _world.Log.MayBeReplaced) = (true, true);
        _group.CommitAsync("orders", 0, 9);

        Inbox<HeartbeatResponse> heartbeat = _world.Exchange<HeartbeatExchange, HeartbeatResponse>(
            new HeartbeatRequest { GroupId = _other.Id, MemberId = members[0], GenerationId = generation }, 4);
        _world.Pass(TimeSpan.FromSeconds(6));

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (ErrorCode)heartbeat.Reply.ErrorCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_commit_holds_up_only_readers_of_its_offset(bool reloads)
    {
        _world.Log.HoldsHighWatermark = true;
        _group.CommitAsync("orders", 0, 9);
        _group.CommitAsync("orders", 1, 9);
        GroupWorld world = Next(reloads);

        Assert.Equal(8, world.Group(_other.Id).Fetch("payments", 0, requireStable: true));
        Assert.Equal(-1, world.Group(_other.Id).Fetch("payments", 1, requireStable: true));
        Assert.False(Waits(world, _other.Id, null, 0));
        Assert.True(Waits(world, "g", "orders", 0));
        Assert.True(Waits(world, "g", "orders", 1));
        Assert.True(Waits(world, "g", null, 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_offset_of_a_transaction_waits_for_its_marker(bool reloads)
    {
        _group.Commit("orders", 1, 10);
        TransactionalOffsetTests.Commit(_world, _group, 20);
        _world.Log.HoldsHighWatermark = true;
        Assert.Null(TransactionalOffsetTests.End(_world, _group, commit: true));
        GroupWorld world = Next(reloads);

        Assert.True(Waits(world, "g", "orders", 1));
        Assert.Equal(7, world.Group("g").Fetch("orders", 0, requireStable: true));
    }

    /// <summary>If the tombstone is lost, the offset is back, which a consumer that was reset has passed.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void An_offset_is_not_missing_before_its_tombstone_is_committed(bool reloads, bool isOnlyPending)
    {
        int partition = isOnlyPending ? 1 : 0;
        TransactionalOffsetTests.Commit(_world, _group, 20);
        _world.Log.HoldsHighWatermark = true;
        OffsetDeleteRequest deletion = new() { GroupId = "g" };
        deletion.Topics.Add(new() { Name = "orders", Partitions = [new() { PartitionIndex = partition }] });
        _world.Ask<OffsetDeleteRequest, OffsetDeleteResponse>(
            (request, context, to) => _world.Coordinator.DeleteOffsets(request, context, to), deletion, 0);
        GroupWorld world = Next(reloads);

        Assert.True(Waits(world, "g", "orders", partition));
        Assert.True(Waits(world, "g", null, 0));
        Assert.Equal(8, world.Group(_other.Id).Fetch("payments", 0, requireStable: true));
    }

    [Fact]
    public void A_read_without_contact_to_the_controller_holds_up_no_heartbeat()
    {
        (List<string> members, int generation) = _other.Stabilize(1);
        (_world.Log.HoldsHighWatermark, _world.Log.MayBeReplaced) = (true, true);

        Assert.True(Waits(_world, "g", "orders", 0));
        Assert.Equal(ErrorCode.None, _other.Heartbeat(members[0], generation));
    }

    private static bool Waits(GroupWorld world, string groupId, string? topic, int partition) =>
        !world.Group(groupId).FetchAsync(topic, partition, requireStable: true).HasReply;

    private GroupWorld Next(bool reloads) => reloads ? _world.FailOver() : _world;
}
