using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

public sealed class ShareOffsetTests
{
    private static readonly SharePartitionKey First = new("jobs", TestTopics.Orders, 0);

    private readonly GroupWorld _world = ShareGroupTests.NewWorld();

    [Fact]
    public void Each_change_of_the_start_offset_has_a_new_state_epoch()
    {
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownTopicOrPartition], Errors(Alter(40, 0, 12)));
        Assert.Equal((2, 40), (_world.Shares.States[First].StateEpoch, _world.Shares.States[First].StartOffset));
        Assert.Equal([ErrorCode.None], Errors(Alter(50, 0)));
        Assert.Equal([ErrorCode.InvalidRequest], Errors(Alter(-2, 0)));

        Assert.Equal(12, new TestShareMember(_world, "a").Settle("orders").Assigned.Count);
        Assert.Equal((3, 50), (_world.Shares.States[First].StateEpoch, _world.Shares.States[First].StartOffset));
    }

    [Fact]
    public void A_group_with_members_keeps_its_state()
    {
        new TestShareMember(_world, "a").Settle("orders");
        Assert.Equal(ErrorCode.NonEmptyGroup, (ErrorCode)Alter(5, 0).Reply.ErrorCode);
        Assert.Equal(ErrorCode.NonEmptyGroup, (ErrorCode)Delete("orders").ErrorCode);
        Assert.Equal(ErrorCode.NonEmptyGroup, _world.Delete("jobs"));
        Assert.Equal(Enumerable.Repeat(-1L, 12), _world.Shares.States.Values.Select(static state => state.StartOffset));
    }

    [Fact]
    public void Members_and_other_changes_wait_for_a_change()
    {
        _world.Shares.IsStuck = true;
        Inbox<AlterShareGroupOffsetsResponse> altered = Alter(5, 0);
        TestShareMember a = new(_world, "a");
        Assert.False(altered.HasReply);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (ErrorCode)a.Beat("orders").ErrorCode);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, _world.Delete("jobs"));

        _world.Shares.IsStuck = false;
        _world.Run();
        Assert.Equal([ErrorCode.None], Errors(altered));
        Assert.Equal(12, a.Settle("orders").Assigned.Count);
    }

    [Fact]
    public void A_change_is_not_recorded_by_a_later_leadership()
    {
        _world.Shares.IsStuck = true;
        Inbox<AlterShareGroupOffsetsResponse> altered = Alter(5, 0);
        _world.GainAll(new LeaderEpoch(2));
        _world.Run();
        _world.Shares.IsStuck = false;
        _world.Run();
        Assert.Equal(ErrorCode.NotCoordinator, (ErrorCode)altered.Reply.ErrorCode);
        Assert.Empty(Describe(null).Topics);
    }

    [Fact]
    public void Errors_of_the_share_coordinator_are_reported()
    {
        _world.Shares.FailingPartition = 0;
        Assert.Equal([ErrorCode.CoordinatorNotAvailable], Errors(Alter(5, 0)));
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (ErrorCode)Delete("orders").Responses[0].ErrorCode);
        Assert.Equal("away", Describe([0]).Topics[0].Partitions[0].ErrorMessage);
    }

    [Fact]
    public void A_topic_whose_offsets_were_deleted_is_initialized_again()
    {
        Assert.Equal(ErrorCode.GroupIdNotFound, (ErrorCode)Delete("orders").ErrorCode);
        Alter(40, 0);
        Assert.Equal(
            [ErrorCode.None, ErrorCode.UnknownTopicOrPartition, ErrorCode.UnknownTopicOrPartition],
            Delete("orders", "payments", "missing").Responses.Select(static topic => (ErrorCode)topic.ErrorCode));
        Assert.Empty(_world.Shares.States);
        Assert.Empty(Describe(null).Topics);
        new TestShareMember(_world, "a").Settle("orders");
        Assert.Equal(-1, _world.Shares.States[First].StartOffset);
    }

    [Fact]
    public void A_group_is_deleted_only_after_all_of_its_state()
    {
        new TestShareMember(_world, "a").Settle("orders", "payments").Leave();
        _world.Shares.FailingPartition = 7;
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, _world.Delete("jobs"));
        Assert.Equal((2, 1), (_world.Shares.States.Count, _world.List().Groups.Count));

        _world.Shares.FailingPartition = null;
        Assert.Equal(ErrorCode.None, _world.Delete("jobs"));
        Assert.Empty(_world.Shares.States);
        Assert.Empty(_world.FailOver().List().Groups);
        Assert.Equal(0, _world.Coordinator.Counters.Groups(GroupKind.Share));
    }

    [Fact]
    public void The_lag_is_what_is_not_complete_between_the_start_offset_and_the_end()
    {
        Alter(40, 0, 1, 2);
        _world.Shares.States[First] = _world.Shares.States[First] with { DeliveryCompleteCount = 5 };
        _world.Shares.Ends[new("orders", 0)] = 100;
        _world.Shares.Ends[new("orders", 1)] = 10;
        (long, long, ErrorCode)[] all =
            [(40, 55, ErrorCode.None), (40, 0, ErrorCode.None), (40, -1, ErrorCode.LeaderNotAvailable)];
        Assert.Equal(all, Progress(null));
        Assert.Equal([all[0], (-1, -1, ErrorCode.None), (-1, -1, ErrorCode.None)], Progress([0, 0, 5, 99]));

        IEnumerable<(long, long, ErrorCode)> Progress(List<int>? partitions) =>
            Assert.Single(Describe(partitions).Topics).Partitions
                .Select(static partition => (partition.StartOffset, partition.Lag, (ErrorCode)partition.ErrorCode));
    }

    private static IEnumerable<ErrorCode> Errors(Inbox<AlterShareGroupOffsetsResponse> inbox) =>
        Assert.Single(inbox.Reply.Responses).Partitions.Select(static partition => (ErrorCode)partition.ErrorCode);

    private Inbox<AlterShareGroupOffsetsResponse> Alter(long startOffset, params int[] partitions)
    {
        AlterShareGroupOffsetsRequest request = new() { GroupId = "jobs", Topics = [new() { TopicName = "orders" }] };
        Array.ForEach(partitions, partition =>
            request.Topics[0].Partitions.Add(new() { PartitionIndex = partition, StartOffset = startOffset }));
        Inbox<AlterShareGroupOffsetsResponse> inbox = new();
        _world.Coordinator.AlterShareGroupOffsets(request, inbox);
        _world.Run();
        return inbox;
    }

    private DeleteShareGroupOffsetsResponse Delete(params string[] topics)
    {
        DeleteShareGroupOffsetsRequest request = new() { GroupId = "jobs" };
        Array.ForEach(topics, topic => request.Topics.Add(new() { TopicName = topic }));
        Inbox<DeleteShareGroupOffsetsResponse> inbox = new();
        _world.Coordinator.DeleteShareGroupOffsets(request, inbox);
        _world.Run();
        return inbox.Reply;
    }

    /// <param name="partitions">Of <c>orders</c>; null for all of the group.</param>
    private DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup Describe(List<int>? partitions)
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [new() { GroupId = "jobs" }] };
        request.Groups[0].Topics =
            partitions is null ? null : [new() { TopicName = "orders", Partitions = partitions }];
        Inbox<DescribeShareGroupOffsetsResponse> inbox = new();
        _world.Coordinator.DescribeShareGroupOffsets(request, _world.Shares, inbox);
        _world.Run();
        return Assert.Single(inbox.Reply.Groups);
    }
}
