using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata.Tests;

/// <summary>Replicas on the move (KIP-455).</summary>
public sealed class ReassignmentTests
{
    private readonly ControllerContext _controller = new();
    private readonly SortedDictionary<int, long> _epochs = [];

    public ReassignmentTests()
    {
        for (int id = 1; id <= 5; id++)
        {
            _epochs[id] = _controller.AddBroker(id);
        }

        CreateTopicsRequest request = new();
        request.Topics.Add(new() { Name = "t", NumPartitions = -1, ReplicationFactor = -1 });
        request.Topics[0].Assignments.Add(new() { PartitionIndex = 0, BrokerIds = [1, 2, 3] });
        request.Topics[0].Configs.Add(new() { Name = "min.insync.replicas", Value = "2" });
        Assert.Equal(0, _controller.Run(new CreateTopicsCommand(request)).Response.Topics[0].ErrorCode);
    }

    [Fact]
    public void Old_replicas_stay_until_all_new_ones_are_in_sync()
    {
        Assert.Equal(ErrorCode.None, Reassign([3, 4, 5]));
        Assert.Equal("replicas=3,4,5,1,2 adding=4,5 removing=1,2 isr=1,2,3 leader=1", State());
        ListPartitionReassignmentsResponse listed =
            _controller.Run(new ListPartitionReassignmentsCommand(new ListPartitionReassignmentsRequest())).Response;
        Assert.Equal([4, 5], Assert.Single(Assert.Single(listed.Topics).Partitions).AddingReplicas);

        Assert.Equal(ErrorCode.None, AlterIsr(1, [1, 2, 3, 4]));
        Assert.Equal("replicas=3,4,5,1,2 adding=4,5 removing=1,2 isr=1,2,3,4 leader=1", State());
        // The asker leads no more once the move is complete.
        Assert.Equal(ErrorCode.NewLeaderElected, AlterIsr(1, [1, 2, 3, 4, 5]));
        Assert.Equal("replicas=3,4,5 adding= removing= isr=3,4,5 leader=3", State());
    }

    [Fact]
    public void A_move_is_taken_back_with_what_it_had_added()
    {
        Assert.Equal(ErrorCode.NoReassignmentInProgress, Reassign(null));
        Assert.Equal(ErrorCode.None, Reassign([1, 4]));
        Assert.Equal(ErrorCode.None, AlterIsr(1, [1, 2]));
        Assert.Equal(ErrorCode.None, Reassign(null));
        Assert.Equal("replicas=1,2,3 adding= removing= isr=1,2 leader=1", State());

        Assert.Equal(ErrorCode.None, Reassign([1, 4]));
        Assert.Equal(ErrorCode.None, AlterIsr(1, [1]));
        Assert.Equal(ErrorCode.None, Reassign(null));
        Assert.Equal("replicas=1,2,3 adding= removing= isr=1 leader=1", State());
    }

    [Fact]
    public void A_second_move_replaces_the_first_and_forgets_nothing_that_is_under_way()
    {
        Assert.Equal(ErrorCode.None, Reassign([1, 2, 4]));
        Assert.Equal(ErrorCode.None, Reassign([1, 2, 5]));
        Assert.Equal("replicas=1,2,5,3,4 adding=5 removing=3,4 isr=1,2,3 leader=1", State());
        Assert.Equal(ErrorCode.None, Reassign([1, 2, 5]));
        Assert.Equal("replicas=1,2,5,3,4 adding=5 removing=3,4 isr=1,2,3 leader=1", State());
    }

    [Fact]
    public void The_replication_factor_changes_only_if_that_is_allowed()
    {
        Assert.Equal(ErrorCode.InvalidReplicationFactor, Reassign([1, 2], mayChangeFactor: false));
        Assert.Equal(ErrorCode.None, Reassign([1, 2]));
        Assert.Equal("replicas=1,2 adding= removing= isr=1,2 leader=1", State());
    }

    [Fact]
    public void Who_is_no_replica_any_more_is_not_eligible_to_lead()
    {
        Assert.Equal(ErrorCode.None, Reassign([1]));
        Assert.Equal("replicas=1 adding= removing= isr=1 leader=1", State());
        Assert.Empty(_controller.Partition("t").Elr);
    }

    // I-21
    [Fact]
    public void Old_replicas_stay_until_enough_of_those_that_remain_are_in_sync()
    {
        Assert.Equal(ErrorCode.None, Reassign([2, 3, 4]));
        // What is committed now has only these two copies.
        Assert.Equal(ErrorCode.None, AlterIsr(1, [1, 4]));
        Assert.Equal("replicas=2,3,4,1 adding=4 removing=1 isr=1,4 leader=1", State());
        Assert.Equal(ErrorCode.NewLeaderElected, AlterIsr(1, [1, 2, 4]));
        Assert.Equal("replicas=2,3,4 adding= removing= isr=2,4 leader=2", State());
    }

    [Fact]
    public void If_fewer_replicas_remain_all_of_them_must_be_in_sync()
    {
        Assert.Equal(ErrorCode.None, AlterIsr(1, [1, 2]));
        Assert.Equal(ErrorCode.None, Reassign([2, 3]));
        Assert.Equal("replicas=2,3,1 adding= removing=1 isr=1,2 leader=1", State());
        Assert.Equal(ErrorCode.NewLeaderElected, AlterIsr(1, [1, 2, 3]));
        Assert.Equal("replicas=2,3 adding= removing= isr=2,3 leader=2", State());
    }

    [Fact]
    public void A_move_is_not_taken_back_if_that_takes_copies_of_committed_records()
    {
        Assert.Equal(ErrorCode.None, Reassign([1, 4, 5]));
        Assert.Equal(ErrorCode.None, AlterIsr(1, [1, 4]));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(null));
        Assert.Equal(ErrorCode.None, AlterIsr(1, [1]));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(null));
        Assert.Equal(ErrorCode.None, AlterIsr(1, [1, 2, 4]));
        Assert.Equal(ErrorCode.None, Reassign(null));
        Assert.Equal("replicas=1,2,3 adding= removing= isr=1,2 leader=1", State());
    }

    [Fact]
    public void A_broker_that_an_ISR_from_ZooKeeper_still_lists_has_to_copy_like_any_other()
    {
        Assert.True(_controller.Image.Topics.TryGet("t", out TopicImage? topic));
        PartitionChangeRecord stale = new() { TopicId = topic.Id, PartitionId = 0, Isr = [1, 4] };
        _controller.Follower.Replay(stale, _controller.Follower.NextOffset, epoch: 1, timestampMs: 0);
        _controller.Follower.Publish();
        _controller.TakeOverAgain();

        Assert.Equal(ErrorCode.None, Reassign([4]));

        Assert.Equal("replicas=4,1,2,3 adding=4 removing=1,2,3 isr=1 leader=1", State());
        Assert.Empty(_controller.Partition("t").Elr);
    }

    private ErrorCode Reassign(List<int>? replicas, bool mayChangeFactor = true)
    {
        AlterPartitionReassignmentsRequest request = new() { AllowReplicationFactorChange = mayChangeFactor };
        request.Topics.Add(new() { Name = "t" });
        request.Topics[0].Partitions.Add(new() { PartitionIndex = 0, Replicas = replicas });
        AlterPartitionReassignmentsResponse response =
            _controller.Run(new AlterPartitionReassignmentsCommand(request)).Response;
        return (ErrorCode)response.Responses[0].Partitions[0].ErrorCode;
    }

    private ErrorCode AlterIsr(int leader, int[] isr)
    {
        PartitionImage before = _controller.Partition("t");
        Assert.True(_controller.Image.Topics.TryGet("t", out TopicImage? topic));
        AlterPartitionRequest request = new() { BrokerId = leader, BrokerEpoch = _epochs[leader] };
        request.Topics.Add(new() { TopicId = topic.Id });
        request.Topics[0].Partitions.Add(new()
        {
            LeaderEpoch = before.LeaderEpoch.Value,
            PartitionEpoch = before.PartitionEpoch,
            NewIsrWithEpochs = [.. isr.Select(id => new AlterPartitionRequest.BrokerState
            {
                BrokerId = id,
                BrokerEpoch = _epochs[id],
            })],
        });
        AlterPartitionResponse response = _controller.Run(new AlterPartitionCommand(request)).Response;
        return (ErrorCode)response.Topics[0].Partitions[0].ErrorCode;
    }

    private string State()
    {
        PartitionImage image = _controller.Partition("t");
        return $"replicas={string.Join(',', image.Replicas)} adding={string.Join(',', image.Adding)} "
            + $"removing={string.Join(',', image.Removing)} isr={string.Join(',', image.Isr)} leader={image.Leader}";
    }
}
