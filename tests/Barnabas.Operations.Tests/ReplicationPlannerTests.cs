using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

public sealed class ReplicationPlannerTests
{
    [Fact]
    public void New_replicas_go_to_other_racks_and_are_spread_evenly()
    {
        ClusterStatus cluster = Of(
            [NewBroker(1, "a"), NewBroker(2, "a"), NewBroker(3, "b"), NewBroker(4, "c"), NewBroker(5, "c")],
            Enumerable.Range(0, 4).Select(static number => Partition("t", number, Gigabyte, 1)));

        MovePlan plan = ReplicationPlanner.Plan(cluster, static _ => 3, new());

        Assert.Equal([4, 0, 4, 2, 2], plan.Brokers.Select(static broker => broker.ReplicasAfter));
        Assert.All(plan.Moves, static move => Assert.Equal(1, move.To[0]));
        Assert.Empty(ReplicationPlanner.Plan(cluster.After(plan.Moves), static _ => 2, new()).Moves);
    }

    [Fact]
    public void A_partition_that_fits_nowhere_is_reported()
    {
        ClusterStatus cluster = Of([NewBroker(1), NewBroker(2, free: Gigabyte)], Partition("t", 0, Gigabyte, 1));

        MovePlan plan = ReplicationPlanner.Plan(cluster, static _ => 2, new());

        Assert.Empty(plan.Moves);
        Assert.Contains("room", Assert.Single(plan.Blocked).Reason);
    }
}
