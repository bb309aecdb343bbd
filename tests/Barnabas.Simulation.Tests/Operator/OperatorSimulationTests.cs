using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>Simulation runs with an operator; see <see cref="SeedRunner"/> for how to select the seeds.</summary>
public sealed class OperatorSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void A_cluster_survives_its_operator()
    {
        OperatorResult[] results = SeedRunner.Run(
            static seed => new OperatorSimulation(seed).Run(), usualCount: 60, Summary, output);
        Assert.True(results.Sum(static result => result.Records - result.Destroyed) > 0);
    }

    [Fact]
    public void A_seed_gives_the_same_run_with_an_operator_and_a_trace()
    {
        ulong seed = (ulong)SeedRunner.First;
        List<string> trace = [];
        Assert.Equal(
            new OperatorSimulation(seed).Run().TraceHash,
            new OperatorSimulation(seed, trace: trace.Add).Run().TraceHash);
        Assert.NotEmpty(trace);
    }

    private static string Summary(OperatorResult[] results) =>
        $"{results.Sum(static one => one.Records)} records, {results.Sum(static one => one.Destroyed)} destroyed, "
        + string.Join(", ", Enum.GetValues<OperatorActs>()[1..].Select(act =>
            $"{results.Count(one => one.Done.HasFlag(act))} with {act}"));
}
