using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Another replica of a partition, on a broker that is running.</summary>
/// <param name="BrokerEpoch">Changes when that broker restarts, if it is known.</param>
/// <param name="IsElectable">False if the controller knows that the replica is offline.</param>
/// <param name="IsEligible">It is in the ISR or the ELR, so electing it is clean.</param>
internal readonly record struct PeerReplica(BrokerId Broker, long BrokerEpoch, bool IsElectable, bool IsEligible)
{
    public PeerLog Log { get; init; }

    public bool IsSilent => Log is PeerLog.Unknown or PeerLog.Unreachable;

    /// <summary>True if either log may be the better one.</summary>
    public bool IsIncomparable => Log is PeerLog.Conflicting or PeerLog.Refused;

    /// <summary>
    /// True if it should lead instead of the offline log. An eligible one does unless it is known to lack committed
    /// records: the offline log may have gaps, although it ends later.
    /// </summary>
    public bool IsPreferred =>
        Log == PeerLog.Sufficient || (IsEligible && IsElectable && (Log == PeerLog.Shorter || IsIncomparable));
}
