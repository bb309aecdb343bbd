using Barnabas.Kernel;

namespace Barnabas.Coordination.Tests;

public sealed class ShareCoordinatorTests
{
    private static readonly SharePartitionKey Key = new("g", TestTopics.Orders, 0);
    private static readonly SharePartitionKey Other = new("g", TestTopics.Payments, 3);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(500)]
    public void Random_writes_give_the_state_of_a_model_also_after_pruning_and_a_failover(int updatesPerSnapshot)
    {
        Random random = new(updatesPerSnapshot);
        ShareStateWorld world = new(updatesPerSnapshot);
        world.Initialize(Key, startOffset: 0);
        SortedDictionary<long, (short Count, DeliveryState State)> model = [];
        long start = 0;
        for (int round = 0; round < 300; round++)
        {
            ShareStateBatch[] batches = [.. Enumerable.Range(0, random.Next(6)).Select(_ => RandomBatch())];
            long written = random.Next(3) == 0 ? -1 : Math.Max(0, start + random.Next(-2, 5));
            Assert.Equal(ErrorCode.None, world.Write(Key, new(1, round, written, 0, batches)).Error);
            start = Math.Max(start, written);
            foreach ((long offset, (short, DeliveryState) state) in batches.SelectMany(Offsets))
            {
                model[offset] = new[] { state, model.GetValueOrDefault(offset) }.Max();
            }

            if (round % 20 == 0)
            {
                world.Pass(Interval * 2);
                world = world.FailOver();
            }

            ShareStateResult read = world.Read(Key, round);
            Assert.Equal(start, read.StartOffset);
            Assert.Equal(model.Where(pair => pair.Key >= start), read.Batches.SelectMany(Offsets));
            Assert.DoesNotContain(read.Batches.Zip(read.Batches.Skip(1)), static pair =>
                pair.First with { FirstOffset = pair.First.LastOffset + 1, LastOffset = 0 }
                    == pair.Second with { LastOffset = 0 });
        }

        Assert.True(world.Appends().Count < 100, "the log was not pruned");

        ShareStateBatch RandomBatch()
        {
            long first = Math.Max(0, start + random.Next(-5, 30));
            return new(first, first + random.Next(8), (DeliveryState)(2 * random.Next(3)), (short)random.Next(1, 4));
        }

        static IEnumerable<KeyValuePair<long, (short, DeliveryState)>> Offsets(ShareStateBatch batch) => Enumerable
            .Range(0, (int)(batch.LastOffset - batch.FirstOffset + 1))
            .Select(i => KeyValuePair.Create(batch.FirstOffset + i, (batch.DeliveryCount, batch.State)));
    }

    [Fact]
    public void A_read_fences_earlier_leaders_durably_and_initializing_fences_earlier_states()
    {
        ShareStateWorld world = new();
        world.Initialize(Key, stateEpoch: 4);
        world.Read(Key, leaderEpoch: 7);
        world = world.FailOver();
        Assert.Equal(ErrorCode.FencedLeaderEpoch, world.Write(Key, new(4, 6, 10, 0, [])).Error);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, world.Read(Key, leaderEpoch: 6).Error);
        Assert.Equal(ErrorCode.None, world.Write(Key, new(4, 7, 10, 1, [Accepted(12)])).Error);
        Assert.Equal(ErrorCode.FencedStateEpoch, world.Initialize(Key, stateEpoch: 3).Error);

        Assert.Equal(ErrorCode.None, world.Initialize(Key, stateEpoch: 5, startOffset: 2).Error);
        Assert.Equal(ErrorCode.FencedStateEpoch, world.Write(Key, new(4, 7, 11, 0, [])).Error);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, world.Read(Key, leaderEpoch: 6).Error);
        ShareStateResult read = world.Read(Key, leaderEpoch: 7);
        Assert.Equal((5, 2, 0), (read.StateEpoch, read.StartOffset, read.Batches.Count));
    }

    [Fact]
    public void A_repeated_initialization_keeps_what_was_delivered()
    {
        ShareStateWorld world = new();
        world.Initialize(Key);
        world.Write(Key, new(1, 0, 10, 1, [Accepted(12)]));
        Assert.Equal(ErrorCode.None, world.Initialize(Key).Error);
        Assert.Equal([Accepted(12)], world.Read(Key).Batches);
    }

    [Fact]
    public void The_count_of_completed_deliveries_belongs_to_its_start_offset()
    {
        ShareStateWorld world = new();
        Assert.Equal((-1, -1), Position());
        world.Initialize(Key);
        world.Write(Key, new(1, 0, 10, 5, []));
        world.Write(Key, new(1, 0, 10, 4, []));
        world.Write(Key, new(1, 0, 9, 8, []));
        Assert.Equal((10, 5), Position());
        world.Write(Key, new(1, 0, 14, 1, []));
        world = world.FailOver();
        Assert.Equal((14, 1), Position());

        (long, int) Position() => (world.Summary(Key).StartOffset, world.Summary(Key).DeliveryCompleteCount);
    }

    [Fact]
    public void Bad_operations_are_refused_and_write_nothing()
    {
        ShareStateWorld world = new();
        world.Initialize(Key);
        Assert.All(
            [
                world.Read(Other),
                world.Write(Other, new(1, 0, 0, 0, [])),
                world.Initialize(Key with { Partition = -1 }),
                world.Initialize(Key, stateEpoch: -1),
                world.Read(Key, leaderEpoch: -1),
                world.Write(Key, new(1, 0, 0, 0, [new(5, 4, DeliveryState.Archived, 1)])),
                world.Write(Key, new(1, 0, 0, 0, [new(5, long.MaxValue, DeliveryState.Archived, 1)])),
            ],
            static result => Assert.Equal(ErrorCode.InvalidRequest, result.Error));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, world.Initialize(Key with { Partition = 12 }).Error);
        Assert.Equal(ErrorCode.None, world.Delete(Other).Error);
        Assert.Equal([1], world.Appends());
    }

    [Fact]
    public void Writes_that_arrive_together_share_appends_and_wait_for_their_commit()
    {
        ShareStateWorld world = new();
        world.Initialize(Key);
        world.Log.HoldsHighWatermark = true;
        world.Log.BatchBytesMax = 4096;
        ShareStateWorld.Operation[] writes =
        [
            .. Enumerable.Range(0, 100)
                .Select(i => world.Add(ShareStateOperationKind.Write, Key, new(1, 0, 0, i, [Accepted(i)]))),
        ];
        world.Run();
        Assert.Equal(101, world.Appends().Sum());
        Assert.InRange(world.Appends().Count, 3, 5);
        Assert.All(writes, static write => Assert.Null(write.Result));

        world.Commit();
        Assert.All(writes, static write => Assert.Equal(ErrorCode.None, write.Result!.Error));
        Assert.Equal(101, world.Coordinator.Counters.Writes);
    }

    [Fact]
    public void A_failed_append_changes_nothing()
    {
        ShareStateWorld world = new();
        world.Initialize(Key, startOffset: 0);
        world.Log.AppendError = ErrorCode.NotEnoughReplicas;
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, world.Write(Key, new(1, 0, 9, 1, [Accepted(12)])).Error);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, world.Delete(Key).Error);
        world.Log.AppendError = ErrorCode.None;
        ShareStateResult read = world.Read(Key);
        Assert.Equal((ErrorCode.None, 0, 0), (read.Error, read.StartOffset, read.Batches.Count));
    }

    [Fact]
    public void A_coordinator_that_cannot_commit_returns_no_state_and_prunes_nothing()
    {
        ShareStateWorld world = new(updatesPerSnapshot: 0);
        world.Initialize(Key);
        world.Read(Key);
        world.Log.HoldsHighWatermark = true;
        ShareStateWorld.Operation read = world.Add(ShareStateOperationKind.Read, Key, new(-1, 0, -1, -1, []));
        world.Run();
        world.Pass(Interval * 2);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, read.Result!.Error);
        Assert.Equal(world.Log.LogEnd(0).Value, world.Appends().Sum());
    }

    [Fact]
    public void An_idle_share_partition_does_not_hold_back_pruning_and_an_idle_log_does_not_grow()
    {
        ShareStateWorld world = new(updatesPerSnapshot: 10);
        world.Initialize(Other, startOffset: 77);
        world.Initialize(Key);
        for (int i = 0; i < 100; i++)
        {
            world.Write(Key, new(1, 0, i, 0, []));
        }

        world.Pass(Interval * 3);
        Offset end = world.Log.LogEnd(0);
        world.Pass(Interval * 3);
        Assert.Equal(end, world.Log.LogEnd(0));
        Assert.Equal(2, world.Appends().Sum());
        Assert.Equal([(0, end.Value - 2)], world.Coordinator.Counters.PrunedOffsets);
        world = world.FailOver();
        Assert.Equal((77, 99), (world.Summary(Other).StartOffset, world.Summary(Key).StartOffset));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_state_of_a_deleted_topic_is_deleted(bool isTold)
    {
        ShareStateWorld world = new();
        world.Initialize(Key, startOffset: 5);
        world.Initialize(Other, startOffset: 6);
        world.Topics.Ids.Remove("orders");
        if (isTold)
        {
            world.Coordinator.OnOtherTopicsDeleted();
            world.Run();
        }
        else
        {
            world.Pass(Interval + TimeSpan.FromSeconds(1));
        }

        world.Topics.Ids["orders"] = TestTopics.Orders;
        world = world.FailOver();
        Assert.Equal((-1, 6), (world.Summary(Key).StartOffset, world.Summary(Other).StartOffset));
    }

    [Theory]
    [InlineData("a:b:AAAAAAAAAAEAAAAAAAAAZA:12", true)]
    [InlineData(" :AAAAAAAAAAEAAAAAAAAAZA:12", false)]
    [InlineData("AAAAAAAAAAEAAAAAAAAAZA:12", false)]
    [InlineData("g:orders:12", false)]
    [InlineData("g:AAAAAAAAAAEAAAAAAAAAZA:x", false)]
    [InlineData(":", false)]
    [InlineData("", false)]
    public void Coordinator_keys_are_parsed(string text, bool isValid)
    {
        Assert.Equal(isValid, SharePartitionKey.TryParse(text, out SharePartitionKey key));
        Assert.Equal(isValid, key == new SharePartitionKey("a:b", TestTopics.Orders, 12) && key.ToString() == text);
    }

    private static ShareStateBatch Accepted(long offset) => new(offset, offset, DeliveryState.Acknowledged, 1);
}
