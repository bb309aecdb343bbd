namespace Barnabas.Operations;

/// <summary>Whether a node can be stopped now without making clients fail.</summary>
/// <param name="Findings">The obstacles, and remarks with <see cref="Severity.Info"/>.</param>
public sealed record StopVerdict(int Node, IReadOnlyList<HealthFinding> Findings)
{
    public bool IsSafe => Findings.All(static finding => finding.Severity == Severity.Info);
}
