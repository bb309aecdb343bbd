namespace Barnabas.Operations;

/// <summary>Why a topic, a partition or a group is in its state.</summary>
/// <param name="Subject">Such as <c>partition orders-0</c> or <c>group billing</c>.</param>
/// <param name="Facts">The current state, one sentence each.</param>
/// <param name="Findings">What is wrong, the most urgent first; empty if nothing is.</param>
/// <param name="Events">What has happened to it recently, the oldest first.</param>
public sealed record Diagnosis(
    string Subject, IReadOnlyList<string> Facts, IReadOnlyList<HealthFinding> Findings, IReadOnlyList<NodeEvent> Events)
{
    /// <summary>The open transactions that hold back <c>read_committed</c> consumers, the oldest first.</summary>
    public IReadOnlyList<TransactionStatus> Transactions { get; init; } = [];
}
