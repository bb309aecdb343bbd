using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Another replica of a partition, on a broker that is running.</summary>
/// <param name="BrokerEpoch">Changes when that broker restarts, if it is known.</param>
/// <param name="IsElectable">False if the controller knows that the replica is offline.</param>
/// <param name="IsEligible">It is in the ISR or the ELR, so electing it is clean.</param>
internal readonly record struct PeerReplica(BrokerId Broker, long BrokerEpoch, bool IsElectable, bool IsEligible)
{
    public PeerLog Log { get; init; }

    /// <summary>True if it should lead instead of the offline log. An eligible one gets the benefit of doubt.</summary>
    public bool IsPreferred =>
        Log == PeerLog.Sufficient || (IsEligible && Log is PeerLog.Conflicting or PeerLog.Refused);
}
