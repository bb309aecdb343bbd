namespace Barnabas.Operations;

/// <summary>The health of a cluster. Its size does not depend on the number of partitions.</summary>
/// <param name="Findings">The most urgent first.</param>
public sealed record HealthReport(
    string ClusterId,
    DateTimeOffset Time,
    bool UsesZooKeeper,
    int? Controller,
    QuorumStatus? Quorum,
    IReadOnlyList<BrokerSummary> Brokers,
    PartitionCounts Partitions,
    IReadOnlyList<HealthFinding> Findings)
{
    /// <summary>The severity of the most urgent finding; <see cref="Severity.Info"/> if there is none.</summary>
    public Severity Severity => Findings.Count == 0 ? Severity.Info : Findings[0].Severity;

    public bool IsHealthy => Severity == Severity.Info;

    /// <summary>False if a part of the cluster was not checked, for example because the user may not see it.</summary>
    public bool IsComplete => Findings.All(static finding => finding.Code != "not-checked");
}
