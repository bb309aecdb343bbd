using Barnabas.Protocol;
using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

/// <summary>Uploaded records that a partition has lost.</summary>
public sealed class HiddenRecordsTests
{
    [Fact]
    public void Health_names_the_partitions_and_the_offsets()
    {
        ReportedReason reason = new(2, ReasonCodes.RemoteRecordsHidden, "t-0") { Detail = "offsets 0 to 5" };
        ClusterStatus cluster =
            Of(3).WithBroker(2, broker => broker with { Reasons = [reason with { Text = "t-1" }, reason] });

        HealthFinding finding = Assert.Single(ClusterHealth.Check(cluster).Findings);
        Assert.Equal(("remote-records-hidden", "offsets 0 to 5"), (finding.Code, finding.Cause));
        Assert.Equal(["t-0", "t-1"], finding.Partitions);
    }
}
