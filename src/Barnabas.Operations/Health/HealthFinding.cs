namespace Barnabas.Operations;

/// <summary>One problem, with all partitions that share its cause.</summary>
/// <param name="Code">Identifies the kind of problem for programs, such as <c>broker-down</c>.</param>
/// <param name="Summary">What is wrong, and with which broker, voter, partition or disk.</param>
/// <param name="Cause">Why, as far as the cluster reports it.</param>
/// <param name="NextStep">What to do.</param>
public sealed record HealthFinding(Severity Severity, string Code, string Summary, string Cause, string NextStep)
{
    /// <summary>The limit for <see cref="Partitions"/>.</summary>
    public const int PartitionsMax = 100;

    /// <summary>The brokers or voters that it is about.</summary>
    public IReadOnlyList<int> Nodes { get; init; } = [];

    /// <summary>The first of the affected partitions, as <c>topic-number</c>.</summary>
    public IReadOnlyList<string> Partitions { get; init; } = [];

    public int PartitionCount { get; init; }

    /// <summary>The steps of <see cref="NextStep"/>, the best first. Those that can lose data are last.</summary>
    public IReadOnlyList<Remedy> Remedies { get; init; } = [];

    /// <summary>No node has reported the cause; it was concluded from outside, and may be wrong.</summary>
    public bool IsInferred { get; init; }

    /// <summary>A finding whose <see cref="NextStep"/> consists of the texts of its remedies.</summary>
    internal static HealthFinding Of(
        Severity severity, string code, string summary, string cause, params IEnumerable<Remedy> remedies)
    {
        Remedy[] steps =
            [.. remedies.DistinctBy(static remedy => remedy.Text).OrderBy(static remedy => remedy.Loses is not null)];
        IEnumerable<string> texts = steps.Select(
            static remedy => remedy.Loses is null ? remedy.Text : $"{remedy.Text} (this loses {remedy.Loses})");
        return new HealthFinding(severity, code, summary, cause, string.Join(". ", texts)) { Remedies = steps };
    }

    internal HealthFinding About(IReadOnlyCollection<PartitionStatus> partitions) => this with
    {
        Partitions = [.. partitions.Take(PartitionsMax).Select(static partition => partition.Id.ToString())],
        PartitionCount = partitions.Count,
    };
}
