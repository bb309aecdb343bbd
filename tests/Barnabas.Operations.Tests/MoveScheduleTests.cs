using Barnabas.Client;
using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

public sealed class MoveScheduleTests
{
    private static readonly ClusterStatus Three = Of(4, Spread("t", 2, 3));
    private static readonly MovePlan OffThree = DrainPlanner.Plan(Three, [3], new());

    [Fact]
    public void Random_plans_end_as_planned_with_few_moves_at_a_time()
    {
        for (int seed = 0; seed < 60; seed++)
        {
            Random random = new(seed);
            ClusterStatus cluster = Generate(random);
            MovePlan plan =
                seed % 2 == 0 ? DrainPlanner.Plan(cluster, [1], new()) : BalancePlanner.Plan(cluster, new());
            MoveSchedule schedule = new(plan);
            for (TimeSpan now = TimeSpan.Zero; !schedule.IsFinished; now += TimeSpan.FromSeconds(1))
            {
                schedule.Started(schedule.Check(schedule.Due(), cluster), now);
                Assert.InRange(schedule.Running.DistinctBy(static move => move.Kind).Count(), 1, 1);
                var hasEnded = schedule.Running.ToLookup(move => move.Kind == MoveKind.Leader || random.Next(2) == 0);
                cluster = cluster.After(hasEnded[true]);
                schedule.Observe(cluster.During(hasEnded[false]), now);
            }

            MoveProgress end = schedule.Progress(TimeSpan.Zero);
            Assert.Equal((seed, plan.Moves.Count, plan.Bytes), (seed, end.MovesDone, end.BytesDone));
        }
    }

    [Fact]
    public void A_broker_gets_one_large_partition_at_a_time_and_many_small_ones()
    {
        Assert.Single(new MoveSchedule(OffThree).Due());
        ClusterStatus small = Of(4, Spread("t", 900, 3, bytes: 10)).Without(3);
        Assert.Equal(
            MoveSchedule.MovesPerBrokerMax, new MoveSchedule(DrainPlanner.Plan(small, [3], new())).Due().Count);
    }

    [Fact]
    public void A_move_is_given_up_if_the_cluster_has_changed_since_the_plan()
    {
        Assert.Equal("broker 4 is no longer up", Reason(Three.Without(4)));
        Assert.Equal("its topic was deleted", Reason(Of(4)));
        Assert.Equal("somebody else has reassigned it", Reason(Of(4, Partition("t", 0, 1, 1, 2))));

        static string Reason(ClusterStatus now)
        {
            MoveSchedule schedule = new(OffThree);
            Assert.Empty(schedule.Check(schedule.Due(), now));
            return Assert.Single(schedule.Progress(TimeSpan.Zero).Failed).Reason;
        }
    }

    [Fact]
    public void A_stalled_move_says_why_and_a_cancelled_one_stops_the_plan()
    {
        MoveSchedule schedule = new(OffThree);
        List<PlannedMove> due = schedule.Due();
        schedule.Started(due, TimeSpan.Zero);
        Assert.Empty(After(1, Three.During(due, copied: 5)).Stalled);
        Assert.Contains("raise --throttle", Assert.Single(After(30, Three.During(due, copied: 5)).Stalled).Reason);
        Assert.StartsWith("broker 4 is down", Assert.Single(After(31, Three.During(due).Without(4)).Stalled).Reason);

        // At first this may be a broker whose metadata are behind.
        Assert.Empty(After(32, Three).Failed);
        Assert.Empty(schedule.Due());
        Assert.Single(After(50, Three).Failed);
        Assert.True(schedule.WasCancelled);

        MoveProgress After(int seconds, ClusterStatus cluster)
        {
            schedule.Observe(cluster, TimeSpan.FromSeconds(seconds));
            return schedule.Progress(TimeSpan.FromSeconds(seconds));
        }
    }

    [Fact]
    public void A_topic_that_is_created_again_does_not_cancel_the_plan()
    {
        MoveSchedule schedule = new(OffThree);
        schedule.Started(schedule.Check(schedule.Due(), WithId(1)), TimeSpan.Zero);
        schedule.Observe(WithId(2), TimeSpan.Zero);
        schedule.Observe(WithId(2), TimeSpan.FromMinutes(1));
        Assert.False(schedule.WasCancelled);
        Assert.Equal("its topic was deleted", Assert.Single(schedule.Progress(TimeSpan.Zero).Failed).Reason);

        static ClusterStatus WithId(int id) => Three with { Topics = [Three.Topics[0] with { Id = new(1, id) }] };
    }

    [Fact]
    public void A_drain_says_how_to_end_a_foreign_copy_to_a_dead_broker()
    {
        MovePlan plan = DrainPlanner.Plan(Three.During([OffThree.Moves[0]]).Without(4), [4], new());
        Assert.Contains("cancel it first", Assert.Single(plan.Blocked).Reason);
    }

    [Fact]
    public void The_throttles_of_the_operator_are_neither_changed_nor_loosened()
    {
        ClusterStatus cluster = Three with
        {
            Topics = [Three.Topics[0] with { ThrottledLeaders = ["0:1"], ThrottledFollowers = ["*"] }],
        };
        cluster = cluster
            .WithBroker(1, static status => status with { Throttles = [new(ThrottleKeys.LeaderRate, 7, false)] })
            .WithBroker(2, static status => status with { Throttles = [new(ThrottleKeys.LeaderRate, 7, true)] })
            .WithBroker(
                3, static status => status with { Throttles = [new(ThrottleKeys.LeaderRate, 99_000_000, true)] });
        ThrottleChanges throttles = new();
        var added = throttles.Add([OffThree.Moves[0]], cluster, 5_000_000);
        Assert.Equal(
            [new(ThrottleKeys.LeaderReplicas, ConfigOperation.Append, "0:2,00:2,0:3,00:3")],
            added[new(ConfigResourceType.Topic, "t")]);
        Assert.Equal(
            ["3", "4"],
            added.Where(
                static pair => pair.Value.Contains(new(ThrottleKeys.LeaderRate, ConfigOperation.Set, "4999973")))
                .Select(static pair => pair.Key.Name));

        // The status does not show the additions yet.
        Assert.Equal(
            [new(ThrottleKeys.LeaderReplicas, ConfigOperation.Subtract, "0:2,00:2,0:3,00:3")],
            throttles.RemoveEntries(cluster, static _ => true).Single().Value);
        Assert.Equal(
            [new(ThrottleKeys.FollowerRate, ConfigOperation.Delete, null)],
            throttles.RemoveRates(cluster)[new(ConfigResourceType.Broker, "1")]);
    }
}
