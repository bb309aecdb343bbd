using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// The reasons why a replica that has just started cannot rely on its own disk in an election. They hold until it has
/// caught up with a leader, see <see cref="QuorumStep.ResolvesDoubts"/>.
/// </summary>
public sealed record VoterDoubts
{
    /// <summary>For a disk that has everything that was ever written to it.</summary>
    public static VoterDoubts None { get; } = new();

    /// <summary>The disk may be an older copy of itself, which nothing on it would show.</summary>
    public bool MayBeRolledBack { get; init; }

    /// <summary>The disk is new, or has lost records or votes that this replica may have acknowledged.</summary>
    public bool MayLackRecords { get; init; }

    /// <summary>The static voters before they were edited; empty if they were not.</summary>
    public IReadOnlyList<BrokerId> FormerVoters { get; init; } = [];
}
