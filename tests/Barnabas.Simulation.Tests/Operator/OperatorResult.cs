namespace Barnabas.Simulation.Tests;

/// <summary>The result of a simulation run with an operator.</summary>
/// <param name="Done">What has really happened.</param>
/// <param name="Records">The number of acknowledged records.</param>
/// <param name="Destroyed">How many of them were on no disk after an act of the operator.</param>
/// <param name="Story">The operator's steps.</param>
internal sealed record OperatorResult(
    ulong Seed,
    OperatorPlan Plan,
    ulong TraceHash,
    TimeSpan VirtualTime,
    OperatorActs Done,
    int Records,
    int Destroyed,
    IReadOnlyList<string> Story,
    IReadOnlyList<string> Findings) : ISimulationResult
{
    public override string ToString() =>
        $"seed {Seed}: {Plan}; happened: {Done}; {Records} records, {Destroyed} destroyed, "
        + $"{VirtualTime.TotalSeconds:F0} s"
        + string.Concat(Findings.Take(3).Select(static finding => $"\n    {finding}"))
        + string.Concat((Findings.Count > 0 ? Story : []).Select(static step => $"\n      | {step}"));
}
