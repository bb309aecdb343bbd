using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>Simulation runs of a migration to KRaft; see <see cref="SeedRunner"/> for the seeds.</summary>
public sealed class MigrationSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void A_migration_survives_random_faults()
    {
        ClusterResult[] results = SeedRunner.Run(
            static seed => new MigrationSimulation(seed).Run(), usualCount: 2, ClusterResult.Summarize, output);
        Assert.True(results.Sum(static result => result.Records) > 0);
    }
}
