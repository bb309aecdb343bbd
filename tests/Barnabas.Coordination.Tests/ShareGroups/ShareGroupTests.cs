using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

public sealed class ShareGroupTests
{
    private static readonly int Partition = GroupPartition.Of("jobs", GroupWorld.Partitions);

    private readonly GroupWorld _world = NewWorld();

    [Fact]
    public void Partitions_are_assigned_only_when_their_state_is_initialized()
    {
        _world.Shares.IsStuck = true;
        TestShareMember a = Member("a");
        Assert.Equal(500, a.Beat("orders").HeartbeatIntervalMs);
        a.Beat();
        Assert.Equal((2, 0), (a.Epoch, a.Assigned.Count));

        _world.Shares.IsStuck = false;
        _world.Run();
        Assert.Equal(5_000, a.Beat().HeartbeatIntervalMs);
        Assert.Equal((3, 12), (a.Epoch, a.Assigned.Count));
        Assert.Equal(Enumerable.Repeat((2, -1L), 12), States());
        Assert.Equal("partitions were initialized", Describe(_world).LastRebalanceReason);
    }

    [Fact]
    public void Nothing_is_initialized_before_that_is_announced_in_the_log()
    {
        _world.Log.HoldsHighWatermark = true;
        Member("a").Send("orders");
        Assert.Empty(_world.Shares.States);
        _world.Commit(Partition);
        Assert.Equal(12, _world.Shares.States.Count);
    }

    [Fact]
    public void A_join_that_cannot_be_written_initializes_nothing_and_can_be_repeated()
    {
        _world.Log.AppendError = ErrorCode.NotEnoughReplicas;
        Assert.NotEqual(0, Member("a").Beat("orders").ErrorCode);
        Assert.Empty(_world.Shares.States);
        _world.Log.AppendError = ErrorCode.None;
        Assert.Equal(12, Member("a").Settle("orders").Assigned.Count);
    }

    [Fact]
    public void A_steady_heartbeat_writes_nothing_and_looks_at_no_topic()
    {
        TestShareMember a = Member("a").Settle("orders", "payments", "missing");
        a.Beat();
        (Offset end, int lookups) = (_world.Log.LogEnd(Partition), _world.Topics.Lookups);
        Assert.Null(a.Beat().Assignment);
        Assert.Equal((end, lookups), (_world.Log.LogEnd(Partition), _world.Topics.Lookups));
    }

    [Fact]
    public void Members_take_over_from_one_that_leaves_or_expires()
    {
        (TestShareMember a, TestShareMember b) = (Member("a").Settle("orders"), Member("b").Settle("orders"));
        TestShareMember c = Member("c").Settle("orders");
        a.Beat();
        b.Beat();
        Assert.Equal(12, a.Assigned.Union(b.Assigned).Union(c.Assigned).Count());
        Assert.Equal(-1, c.Leave().MemberEpoch);
        _world.Pass(TimeSpan.FromSeconds(30));
        a.Beat();
        Assert.Equal(6, a.Assigned.Count);

        _world.Pass(TimeSpan.FromSeconds(30));
        a.Beat();
        Assert.Equal(12, a.Assigned.Count);
        Assert.Equal(ErrorCode.UnknownMemberId, (ErrorCode)b.Beat().ErrorCode);
    }

    [Fact]
    public void Only_the_current_and_the_previous_epoch_are_accepted()
    {
        TestShareMember a = Member("a").Settle("orders");
        foreach ((int epoch, ErrorCode error) in (ReadOnlySpan<(int, ErrorCode)>)
            [(1, ErrorCode.FencedMemberEpoch), (4, ErrorCode.FencedMemberEpoch), (-2, ErrorCode.InvalidRequest),
            (2, ErrorCode.None), (0, ErrorCode.None)])
        {
            a.Epoch = epoch;
            Assert.Equal(error, (ErrorCode)a.Beat("orders").ErrorCode);
        }

        Assert.Equal((3, 12), (a.Epoch, a.Assigned.Count));
    }

    [Fact]
    public void Bad_joins_are_refused()
    {
        GroupWorld world = new(new GroupCoordinatorOptions { ShareGroupMaxSize = 1, GroupMetadataBytesMax = 5_000 });
        TestShareMember a = new(world, "a");
        Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)a.Beat().ErrorCode);
        Assert.Equal(ErrorCode.GroupMaxSizeReached, (ErrorCode)a.Beat(new string('t', 5_000)).ErrorCode);
        TestShareMember tooLong = new(world, new string('m', 37));
        Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)tooLong.Beat("orders").ErrorCode);
        a.Settle("orders");
        Assert.Equal(ErrorCode.GroupMaxSizeReached, (ErrorCode)new TestShareMember(world, "b").Beat("t").ErrorCode);
    }

    [Fact]
    public void An_unsubscribed_or_deleted_topic_is_taken_away_before_the_next_assignment()
    {
        GroupWorld world = new();
        TestShareMember a = new TestShareMember(world, "a").Settle("orders", "payments");
        world.Pass(TimeSpan.FromSeconds(1));
        a.Beat();
        (int epoch, int count) = (a.Epoch, a.Assigned.Count);
        a.Beat("payments");
        Assert.Equal((epoch, 24, 12), (a.Epoch, count, a.Assigned.Count));

        world.Topics.Ids.Remove("payments");
        world.Coordinator.OnTopicsChanged();
        a.Beat();
        Assert.Equal((epoch, 0), (a.Epoch, a.Assigned.Count));
    }

    [Fact]
    public void Added_partitions_are_read_from_their_beginning_and_deleted_topics_are_forgotten()
    {
        TestShareMember a = Member("a").Settle("orders", "payments");
        _world.Topics.Partitions[TestTopics.Orders] = 13;
        _world.Topics.Ids.Remove("payments");
        _world.Coordinator.OnTopicsDeleted([new DeletedTopic("payments", TestTopics.Payments)]);
        _world.Coordinator.OnTopicsChanged();
        a.Settle();
        Assert.Equal(
            Enumerable.Range(0, 13).Select(number => new TopicIdPartition(TestTopics.Orders, number)), a.Assigned);
        Assert.Equal(0, _world.Shares.States[new("jobs", TestTopics.Orders, 12)].StartOffset);
        Assert.Equal((2, -1L), States()[0]);
        Assert.True(_world.FailOver().Shard(Partition).Groups.TryFind("jobs", out ShareGroup? loaded));
        Assert.Equal([TestTopics.Orders], loaded.Topics.TopicIds);
    }

    [Fact]
    public void A_failed_initialization_is_repeated_after_a_pause_with_a_later_epoch()
    {
        _world.Shares.FailingPartition = 3;
        TestShareMember a = Member("a").Settle("orders");
        a.Beat();
        Assert.Empty(a.Assigned);
        Assert.Equal([("initialized", ErrorCode.CoordinatorNotAvailable)], _world.Events.ShareStateFailures);

        _world.Shares.FailingPartition = null;
        _world.Pass(TimeSpan.FromMilliseconds(500));
        Assert.Equal(12, a.Settle().Assigned.Count);
        Assert.Equal(Enumerable.Repeat((3, -1L), 12), States());
    }

    [Theory]
    [InlineData(true, 12)]
    [InlineData(false, 0)]
    public void The_next_coordinator_initializes_only_what_was_not_complete(bool isStuck, int repeated)
    {
        _world.Shares.IsStuck = isStuck;
        TestShareMember a = Member("a").Settle("orders");
        a.World = _world.FailOver();
        Assert.Equal(12, a.Settle().Assigned.Count);
        Assert.Equal(Enumerable.Repeat(3, repeated), a.World.Shares.States.Values.Select(state => state.StateEpoch));
    }

    [Fact]
    public void A_large_assignment_is_computed_in_a_job()
    {
        _world.Topics.Partitions[TestTopics.Orders] = 5_000;
        _world.JobsAreStuck = true;
        TestShareMember a = Member("a").Settle("orders");
        Assert.Equal((1, 0), (a.Epoch, a.Assigned.Count));
        _world.JobsAreStuck = false;
        _world.Run();
        Assert.Equal(5_000, a.Settle().Assigned.Count);
    }

    [Fact]
    public void An_id_belongs_to_one_kind_of_group_and_a_share_group_never_expires()
    {
        Member("a").Settle("orders").Leave();
        TestGroup classic = _world.Group("jobs");
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, (ErrorCode)classic.Join().Reply.ErrorCode);
        Assert.Equal(ErrorCode.GroupIdNotFound, (ErrorCode)new TestConsumer(_world, "jobs", "m").Join().ErrorCode);
        Assert.Equal(ErrorCode.GroupIdNotFound, classic.Commit("orders", 1, 7));
        _world.Group("offsets").Commit("orders", 1, 7);
        Assert.Equal(
            "Group offsets is not a share group.", new TestShareMember(_world, "a", "offsets").Beat("t").ErrorMessage);

        _world.Pass(TimeSpan.FromDays(8));
        ListGroupsResponse.ListedGroup listed = Assert.Single(_world.List().Groups);
        Assert.Equal(("share", "share", "Empty"), (listed.GroupType, listed.ProtocolType, listed.GroupState));
        Assert.Equal(1, _world.Coordinator.Counters.Groups(GroupKind.Share, EpochGroupState.Empty));
    }

    [Fact]
    public void Members_stay_while_the_feature_is_disabled_and_expire_after_it_is_enabled()
    {
        bool isOn = true;
        GroupWorld world = new(new GroupCoordinatorOptions { Offers = _ => isOn });
        new TestShareMember(world, "a").Settle("orders");
        isOn = false;
        world.Pass(TimeSpan.FromMinutes(5));
        Assert.Single(Describe(world).Members);
        isOn = true;
        world.Pass(TimeSpan.FromMinutes(1));
        Assert.Empty(Describe(world).Members);
    }

    internal static GroupWorld NewWorld()
    {
        EpochGroupConfig config = new() { AssignmentIntervalMs = 0 };
        return new GroupWorld(new GroupCoordinatorOptions { ShareConfig = _ => config });
    }

    private static ShareGroupDescribeResponse.DescribedGroup Describe(GroupWorld world)
    {
        Inbox<ShareGroupDescribeResponse> inbox = new();
        world.Coordinator.DescribeShareGroups(new() { GroupIds = ["jobs"] }, inbox);
        world.Run();
        return Assert.Single(inbox.Reply.Groups);
    }

    private TestShareMember Member(string id) => new(_world, id);

    private List<(int, long)> States() =>
        [.. _world.Shares.States.Values.Select(static state => (state.StateEpoch, state.StartOffset))];
}
