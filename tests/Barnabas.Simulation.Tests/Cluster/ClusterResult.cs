using System.Globalization;

namespace Barnabas.Simulation.Tests;

/// <summary>The result of a simulation run of a cluster.</summary>
internal sealed record ClusterResult(
    ulong Seed,
    ClusterPlan Plan,
    ulong TraceHash,
    TimeSpan VirtualTime,
    int Records,
    int Transactions,
    long Commits,
    IReadOnlyDictionary<ClusterFaultKinds, int> Faults,
    IReadOnlyList<string> Findings) : ISimulationResult
{
    public static string Summarize(ClusterResult[] results)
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

    public override string ToString() =>
        $"seed {Seed}: {Plan}; happened: {string.Join(", ", Faults.Select(pair => $"{pair.Value} {pair.Key}"))}; "
        + $"{Records} records, {Transactions} transactions, {Commits} commits, {VirtualTime.TotalSeconds:F0} s"
        + string.Concat(Findings.Take(8).Select(static finding => $"\n    {finding}"));
}
