using System.Globalization;
using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Simulation runs of a cluster, one for each seed; see <see cref="SeedRunner"/> for how to select them.
/// </summary>
public sealed class ClusterSimulationTests(ITestOutputHelper output)
{
    private static readonly TimeSpan UsualTime = TimeSpan.FromSeconds(30);

    [Fact]
    public void A_cluster_survives_random_faults() => Run(static plan => plan, UsualTime);

    /// <summary>With a flush before each acknowledgement, any number of nodes may lose power (I-08).</summary>
    [Fact]
    public void A_cluster_survives_power_failures() => Run(
        static plan => plan with
        {
            FlushesFirst = true,
            Kinds = ClusterFaultKinds.PowerLosses
                | ClusterFaultKinds.Kills
                | ClusterFaultKinds.Crashes
                | ClusterFaultKinds.SlowDisks,
            Copiers = 1,
            Groups = 1,
        },
        UsualTime / 3);

    [Fact]
    public void A_seed_gives_the_same_run_of_a_cluster()
    {
        for (ulong seed = 0; seed < 3; seed++)
        {
            Assert.Equal(new ClusterSimulation(seed).Run().TraceHash, new ClusterSimulation(seed).Run().TraceHash);
        }
    }

    private void Run(Func<ClusterPlan, ClusterPlan> change, TimeSpan usualTime)
    {
        ClusterResult[] results = SeedRunner.Run(
            seed => new ClusterSimulation(seed, change).Run(), usualTime, Summary, output);
        Assert.True(results.Sum(static result => result.Records) > 0);
    }

    private static string Summary(ClusterResult[] results)
    {
        IEnumerable<string> faults = results.SelectMany(static result => result.Faults)
            .GroupBy(static fault => fault.Key, static fault => fault.Value)
            .OrderBy(static kind => kind.Key)
            .Select(static kind => $"{kind.Sum()} {kind.Key}");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{results.Sum(static r => r.Records)} records, {results.Sum(static r => r.Transactions)} transactions, "
            + $"{results.Sum(static r => r.Commits)} commits, {string.Join(", ", faults)}, "
            + $"{results.Sum(static r => r.VirtualTime.TotalSeconds):F0} virtual seconds");
    }
}
