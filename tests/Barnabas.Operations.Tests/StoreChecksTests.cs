using Barnabas.Protocol;
using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

public sealed class StoreChecksTests
{
    [Fact]
    public void Every_topic_with_unused_segments_is_named_although_it_is_not_tiered()
    {
        ReportedReason first = new(1, ReasonCodes.RemoteStoreFailing, "keeping unused segments")
        {
            Detail = "orders-0 has segments",
            OtherTopic = "orders",
        };
        ReportedReason second = first with { Detail = "visits-0 has segments", OtherTopic = "visits" };
        ClusterStatus cluster = Of(1, [Partition("visits", 0, 1, 1)])
            .WithBroker(1, broker => broker with { Reasons = [first, second] });

        HealthFinding all = Assert.Single(StoreChecks.Of(cluster));
        Assert.Equal("orders-0 has segments; likewise for visits", all.Cause);
        Assert.Equal([1], all.Nodes);
        Assert.Equal(second.Detail, Assert.Single(StoreChecks.OfTopics(cluster)).Cause);
    }
}
