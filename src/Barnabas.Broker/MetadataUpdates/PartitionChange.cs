namespace Barnabas.Broker;

/// <summary>What can happen to a partition, in the order of its importance.</summary>
internal enum PartitionChange
{
    UncleanlyElected,
    Recovered,
    LeaderLost,
    LeaderChanged,
    LeftIsr,
    JoinedIsr,
    Reassigned,
    ReassignmentCancelled,
}
