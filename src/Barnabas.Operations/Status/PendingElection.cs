using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>What a partition without a leader waits for, according to the active controller.</summary>
/// <param name="Awaited">By broker id.</param>
internal sealed record PendingElection(ElectionRule Rule, IReadOnlyDictionary<int, CandidateState> Awaited)
{
    /// <summary>The replica that an unclean election would choose now; null if it would fail.</summary>
    public int? Fallback { get; init; }

    /// <summary>Null if the controller does not know what that replica has.</summary>
    public long? FallbackLogEnd { get; init; }

    /// <summary>Two running replicas whose logs conflict, also while others are awaited; else empty.</summary>
    public IReadOnlyList<int> Conflicting { get; init; } = [];

    /// <summary>A running replica that cannot report its log, and another one with records; else empty.</summary>
    public IReadOnlyList<int> Incomparable { get; init; } = [];

    /// <summary>The fallback has no usable log, so the partition would continue with what is left of it.</summary>
    public bool IsFallbackUnusable { get; init; }

    public static PendingElection From(ListPartitionReassignmentsResponse.LeaderlessPartition reported) => new(
        Enum.IsDefined((ElectionRule)reported.Rule) ? (ElectionRule)reported.Rule : ElectionRule.Unknown,
        reported.Awaited.DistinctBy(static replica => replica.BrokerId)
            .ToDictionary(static replica => replica.BrokerId, static replica => (CandidateState)replica.State))
    {
        Fallback = reported.FallbackId < 0 ? null : reported.FallbackId,
        FallbackLogEnd = reported.FallbackLogEnd < 0 ? null : reported.FallbackLogEnd,
        Conflicting = reported.Conflicting,
        Incomparable = reported.Incomparable,
        IsFallbackUnusable = reported.FallbackLogEnd < 0 && (CandidateState)reported.FallbackState
            is CandidateState.Offline or CandidateState.Missing or CandidateState.Lost,
    };
}
