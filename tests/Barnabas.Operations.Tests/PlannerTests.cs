using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

public sealed class PlannerTests
{
    private static readonly MoveOptions Usual = new();

    public static TheoryData<int> Seeds => [0, 100, 200];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_drain_is_safe_and_moves_or_explains_every_replica(int first)
    {
        for (int seed = first; seed < first + 100; seed++)
        {
            Random random = new(seed);
            ClusterStatus before = Generate(random);
            int[] drained =
                [.. random.GetItems([.. before.Brokers.Select(static broker => broker.Id)], random.Next(1, 3))];
            MovePlan plan = DrainPlanner.Plan(before, drained, Usual);
            ClusterStatus after = AssertSafe(before, plan, seed);
            Assert.Equal(
                after.Partitions().Where(partition => drained.Any(id => partition.FindReplica(id) is not null))
                    .Select(static partition => (partition.Topic, partition.Partition)).Order(),
                plan.Blocked.Select(static move => (move.Topic, move.Partition)).Order());
            Assert.All(plan.Moves, move => Assert.Empty(move.From.Except(move.To).Except(drained)));
            Assert.All(plan.Moves, move => Assert.Empty(move.Targets().Intersect(drained)));
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_balance_is_safe_and_leaves_nothing_for_the_next(int first)
    {
        for (int seed = first; seed < first + 100; seed++)
        {
            ClusterStatus before = Generate(new Random(seed));
            ClusterStatus after = AssertSafe(before, BalancePlanner.Plan(before, Usual), seed);
            Assert.True(BalancePlanner.Plan(after, Usual).Moves.Count == 0, $"seed {seed}");
        }
    }

    [Fact]
    public void A_new_broker_gets_its_share_of_every_topic_and_of_the_leaders()
    {
        ClusterStatus before = Of(4, [.. Spread("large", 24, 3), .. Spread("empty", 50_000, 3, bytes: 0)]);
        MovePlan plan = BalancePlanner.Plan(before, Usual);
        Assert.All(plan.Brokers, static load => Assert.Equal(50_024 / 4, load.LeadersAfter));
        Assert.InRange(plan.Brokers[3].BytesAfter, 14 * Gigabyte, 20 * Gigabyte);
        Assert.InRange(plan.Brokers[3].ReplicasAfter, 30_000, 40_000);
        Assert.All(plan.Moves.SelectMany(static move => move.Targets()), static target => Assert.Equal(4, target));
    }

    [Fact]
    public void Uneven_leaders_are_fixed_without_copying_also_along_a_chain()
    {
        ClusterStatus before = Of(
            3, Partition("t", 0, 0, 1, 2), Partition("t", 1, 0, 1, 2), Partition("t", 2, 0, 2, 3));
        MovePlan plan = BalancePlanner.Plan(before, Usual with { LeadersOnly = true });
        Assert.Equal([MoveKind.Leader, MoveKind.Leader], plan.Moves.Select(static move => move.Kind));
        Assert.Equal([1, 1, 1], plan.Brokers.Select(static load => load.LeadersAfter));
    }

    [Fact]
    public void A_drain_hands_over_the_leaders_first_and_estimates_the_busiest_broker()
    {
        MovePlan plan = DrainPlanner.Plan(
            Of(4, Spread("t", 3, 3)), [1], Usual with { BytesPerSecond = 10_000_000 });
        Assert.Equal(
            [MoveKind.Leader, MoveKind.Replica, MoveKind.Replica, MoveKind.Replica],
            plan.Moves.Select(move => move.Kind));
        Assert.Equal(3 * Gigabyte, plan.Bytes);
        Assert.InRange(plan.EstimatedSeconds, 300, 302);
    }

    [Theory]
    [InlineData("c", 900, null)]
    [InlineData("a", 900, "it would be in fewer racks; add a broker to rack c")]
    [InlineData("c", 100, "it would fill the disk of every suitable broker beyond 90%")]
    public void A_drain_says_what_is_in_its_way(string rack, long free, string? reason)
    {
        ClusterStatus cluster = Of(
            [NewBroker(1, "a"), NewBroker(2, "b"), NewBroker(3, "c"), NewBroker(4, rack, free * Gigabyte)],
            Spread("t", 1, 3));
        Assert.Equal(
            reason, DrainPlanner.Plan(cluster, [3], Usual).Blocked.SingleOrDefault()?.Reason[..reason!.Length]);
        Assert.Empty(DrainPlanner.Plan(cluster, [3], new() { IgnoresRacks = true, DiskPercentMax = 99 }).Blocked);
        Assert.StartsWith(
            "it has 3 replicas, and no other broker",
            DrainPlanner.Plan(cluster, [3], Usual with { Excluded = [4] }).Blocked.Single().Reason);
    }

    [Fact]
    public void More_replicas_than_racks_stay_spread_evenly_and_are_spread_again()
    {
        BrokerStatus[] brokers = [.. "aabbab".Select(static (rack, index) => NewBroker(index + 1, $"{rack}"))];
        ClusterStatus even = Of(brokers, Enumerable.Range(0, 12).Select(static n => Partition("t", n, 0, 1, 2, 3, 4)));
        MovePlan balance = BalancePlanner.Plan(even, Usual with { Excluded = [6] });
        Assert.Contains(balance.Moves, static move => move.To.Contains(5));
        AssertTwoInEachRack(even.After(balance.Moves));
        AssertTwoInEachRack(even.After(DrainPlanner.Plan(even, [4], Usual).Moves));

        // Without another broker in its rack, a drain still keeps the number of replicas.
        MovePlan drain = DrainPlanner.Plan(even, [4], Usual with { Excluded = [6] });
        Assert.Empty(drain.Blocked);
        ClusterStatus uneven = even.After(drain.Moves);
        AssertTwoInEachRack(uneven.After(BalancePlanner.Plan(uneven, Usual with { Excluded = [6] }).Moves));

        static void AssertTwoInEachRack(ClusterStatus cluster) => Assert.All(cluster.Partitions(), partition =>
            Assert.Equal(2, partition.Replicas.Count(replica => cluster.FindBroker(replica.Broker)!.Rack == "a")));
    }

    [Fact]
    public void Only_the_running_moves_of_an_earlier_run_are_resumed()
    {
        ClusterStatus cluster = Of(4, Spread("t", 2, 3));
        cluster = cluster.During(DrainPlanner.Plan(cluster, [3], Usual).Moves);
        cluster = cluster with { Topics = [cluster.Topics[0] with { ThrottledFollowers = ["0:4", "00:4", "1:4"] }] };
        MovePlan plan = DrainPlanner.Plan(cluster, [3], Usual);
        Assert.Equal((0, true), (Assert.Single(plan.Moves).Partition, plan.Moves[0].IsResumed));
        Assert.Equal(1, Assert.Single(plan.Blocked).Partition);
    }

    [Fact]
    public void No_plan_is_made_from_an_incomplete_status_or_for_an_unknown_broker()
    {
        ClusterStatus cluster = Of(4, Spread("t", 2, 3));
        Assert.Equal(
            "The cluster has no broker 9. Its brokers are 1, 2, 3, 4.",
            Assert.Throws<OperationException>(() => DrainPlanner.Plan(cluster, [9], Usual)).Message);
        Assert.Throws<OperationException>(() => BalancePlanner.Plan(cluster with { Gaps = ["disks"] }, Usual));
        Assert.Throws<OperationException>(() => BalancePlanner.Plan(cluster with { ControllerProblem = "x" }, Usual));
        Assert.Throws<OperationException>(
            () => DrainPlanner.Plan(
                cluster.WithBroker(3, static status => status with { HiddenReplicas = 1 }), [3], Usual));
    }

    /// <summary>I-121.</summary>
    private static ClusterStatus AssertSafe(ClusterStatus before, MovePlan plan, int seed)
    {
        ClusterStatus after = before.After(plan.Moves);
        foreach ((PartitionStatus old, PartitionStatus now) in before.Partitions().Zip(after.Partitions()))
        {
            string what = $"seed {seed}, {old.Id}";
            Assert.True(now.Replicas.DistinctBy(static replica => replica.Broker).Count() == old.Replicas.Count, what);
            Assert.True(now.InSyncCount >= old.InSyncCount && RacksOf(now) >= RacksOf(old), what);
            Assert.True(old.Leader is not null || now == old, what);
        }

        foreach (int target in plan.Moves.SelectMany(static move => move.Targets()).Distinct())
        {
            Assert.True(
                after.FindBroker(target) is { State: BrokerState.Up, Disks: [{ FreeBytes: >= 100 * Gigabyte }] });
        }

        Assert.Equal(
            ClusterHealth.Check(after).Brokers.Select(broker => (seed, broker.Leaders, broker.Replicas)),
            plan.Brokers.Select(broker => (seed, broker.LeadersAfter, broker.ReplicasAfter)));
        Assert.Equal(plan.Moves.OrderBy(static move => move.Kind), plan.Moves);
        return after;

        int RacksOf(PartitionStatus partition) =>
            partition.Replicas.Select(replica => before.FindBroker(replica.Broker)!.Rack).Distinct().Count();
    }
}
