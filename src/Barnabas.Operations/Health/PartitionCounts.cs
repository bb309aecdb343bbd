namespace Barnabas.Operations;

/// <summary>How many partitions are in each state. Those below their minimum are also under-replicated.</summary>
public sealed record PartitionCounts(
    int Topics, int Total, int Offline, int BelowMinimum, int UnderReplicated, int Reassigning);
