using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>The simulation of a cluster with <see cref="SimulatedTiers"/>.</summary>
public sealed class TieredSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void A_tiered_cluster_survives_random_faults()
    {
        ClusterResult[] results = SeedRunner.Run(
            seed => new ClusterSimulation(seed, SimulatedTiers.Plan).Run(), 5, ClusterResult.Summarize, output);

        Assert.True(results.Sum(static result => result.Records) > 0);
    }
}
