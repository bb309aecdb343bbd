namespace Barnabas.Coordination;

/// <summary>Where a heartbeat has left a member of a streams group.</summary>
/// <param name="GroupEpoch">The epoch of the group after the heartbeat.</param>
/// <param name="InitialDelayMs">What is left of the initial rebalance delay.</param>
/// <param name="IsDeferred">True if an assignment is needed, but must wait for that delay or for its interval.</param>
internal readonly record struct StreamsProgress(
    StreamsMember Member, int GroupEpoch, int InitialDelayMs, bool IsDeferred);
