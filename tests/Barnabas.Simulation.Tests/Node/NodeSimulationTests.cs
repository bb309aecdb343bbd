using System.Globalization;
using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Simulation runs of a node, one for each seed; see <see cref="SeedRunner"/> for how to select them. With
/// <c>BARNABAS_SIMULATION_HASHES</c>, the trace hashes are compared with those in that file, which another build or
/// machine has written: see <c>compare-builds</c>.
/// </summary>
public sealed class NodeSimulationTests(ITestOutputHelper output)
{
    private static readonly long First = SeedRunner.First;

    [Fact]
    public void A_node_works_without_faults()
    {
        for (long seed = First; seed < First + 10; seed++)
        {
            NodeResult result = new NodeSimulation((ulong)seed, NodePlan.WithoutFaults).Run();
            output.WriteLine(result.ToString());
            Assert.Empty(result.Findings);
            Assert.True(result.BatchesAcknowledged > 0 && result.RecordsRead > 0);
        }
    }

    [Fact]
    public void A_node_survives_random_faults() => RunMany(static seed => new NodeSimulation(seed), usualCount: 60);

    /// <summary>One log directory fails, and the node continues with the others.</summary>
    [Fact]
    public void A_node_survives_a_failing_log_directory()
    {
        static NodeSimulation Make(ulong seed) => new(seed, NodePlan.WithFailingDirectories);
        NodeResult[] results = RunMany(Make, usualCount: 20);

        // Not every seed makes a directory fail. If none of the selected ones did, one of the following must.
        IEnumerable<NodeResult> more =
            Enumerable.Range(1, 50).Select(next => Make(results[^1].Seed + (ulong)next).Run());
        NodeResult? covering = results.Concat(more).FirstOrDefault(static result =>
            result.LivesWithoutADirectory > 0 || result.Findings.Count > 0);
        Assert.True(covering is { Findings.Count: 0 }, covering?.ToString() ?? "No directory has failed in any run.");
    }

    /// <summary>
    /// A bit flips below the recovery point: reads of this batch must report it, and nothing else is affected.
    /// </summary>
    [Fact]
    public void A_node_reports_a_flipped_bit() =>
        RunMany(static seed => new NodeSimulation(seed, static plan => plan with { Rots = true }), usualCount: 20);

    private NodeResult[] RunMany(Func<ulong, NodeSimulation> make, int usualCount) =>
        SeedRunner.Run(seed => make(seed).Run(), usualCount, Summary, output);

    /// <summary>
    /// Seeds that once failed, with the reason and with what must occur in the run to test it. <c>tests/Mutants</c>
    /// shows that such faults would still be found.
    /// </summary>
    [Theory]
    [InlineData(
        7,
        NodeFaults.Crash,
        "a metadata snapshot contained an older leadership, which deleted leader epochs of the log")]
    [InlineData(47, NodeFaults.Crash, "the same, also with the offsets topic")]
    [InlineData(110, NodeFaults.Crash, "the directory of a deleted topic was left after a crash")]
    [InlineData(534, NodeFaults.PowerLoss, "the ledger dropped commits that a later power failure may bring back")]
    [InlineData(544, NodeFaults.FullDisk, "deleting a topic on a full disk took the only directory offline")]
    [InlineData(
        708,
        NodeFaults.Crash,
        "a crash undid an advanced log start offset, but the leader epochs below it were already removed")]
    [InlineData(761, NodeFaults.PowerLoss, "the last entry of a time index was never synced")]
    [InlineData(
        1051,
        NodeFaults.FullDisk,
        "on a full disk the first batch of a producer was refused, and the second accepted as its first")]
    [InlineData(
        1678,
        NodeFaults.PowerLoss,
        "a segment that recovery had deleted came back after another power failure")]
    [InlineData(
        1917,
        NodeFaults.FullDisk,
        "the incomplete directory of a topic, created on a full disk, was not deleted with the topic")]
    [InlineData(11945, NodeFaults.PowerLoss, "a compacted topic kept segments behind the lost end of another one")]
    [InlineData(20398, NodeFaults.PowerLoss, "the same, with a segment that had lost all its records")]
    [InlineData(20216, NodeFaults.PowerLoss, "after a power failure a segment had index entries, but no records")]
    [InlineData(308585, NodeFaults.None, "a request to create a topic was processed after a later request")]
    public void Seeds_that_once_failed_end_well(ulong seed, NodeFaults needed, string finding)
    {
        output.WriteLine(finding);
        // These seeds are older than restless groups.
        NodeResult result = new NodeSimulation(seed, static plan => plan with { RestlessGroups = false }).Run();
        Assert.True(result.Findings.Count == 0, result.ToString());
        Assert.True(
            result.Faults.HasFlag(needed), $"Seed {seed} has other faults now: {result.Faults} without {needed}.");
    }

    [Fact]
    public void A_seed_gives_the_same_run_of_a_node()
    {
        List<string> hashes = [];
        string? path = Environment.GetEnvironmentVariable("BARNABAS_SIMULATION_HASHES");
        int seeds = string.IsNullOrEmpty(path) ? 10 : SeedRunner.Count ?? 10;
        for (long seed = First; seed < First + seeds; seed++)
        {
            NodeResult once = new NodeSimulation((ulong)seed).Run();
            NodeResult again = new NodeSimulation((ulong)seed).Run();
            Assert.Equal((once.TraceHash, once.TraceEntries), (again.TraceHash, again.TraceEntries));
            hashes.Add($"{seed} {once.TraceHash:X16} {once.TraceEntries}");
        }

        Assert.Equal(hashes.Count, hashes.Select(static line => line.Split(' ')[1]).Distinct().Count());
        if (!string.IsNullOrEmpty(path))
        {
            if (!File.Exists(path))
            {
                File.WriteAllLines(path, hashes);
            }

            Assert.Equal(File.ReadAllLines(path), hashes);
        }
    }

    private static string Summary(NodeResult[] results) => string.Create(
        CultureInfo.InvariantCulture,
        $"{results.Sum(static r => r.Crashes)} crashes, "
        + $"{results.Sum(static r => r.LivesWithoutADirectory)} starts with a failed directory, "
        + $"{results.Sum(static r => r.BatchesAcknowledged)} batches, {results.Sum(static r => r.RecordsRead)} records "
        + $"read, {results.Sum(static r => r.OffsetsCommitted)} commits, "
        + $"{results.Sum(static r => r.VirtualTime.TotalSeconds):F0} virtual seconds");
}
