using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>Runs of a cluster with a share group; see <see cref="SeedRunner"/> for how to select them.</summary>
public sealed class ShareSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void A_share_group_survives_random_faults()
    {
        ClusterResult[] results = SeedRunner.Run(
            static seed => new ClusterSimulation(seed, ShareUsers.Plan).Run(),
            usualCount: 6,
            ClusterResult.Summarize,
            output);
        Assert.True(results.Sum(static result => result.Records) > 0);
    }
}
