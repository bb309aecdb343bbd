namespace Barnabas.Host;

/// <summary>The lag of a group in a partition.</summary>
/// <param name="Records">Null if the end of the partition is unknown.</param>
/// <param name="Age">How long the oldest of these records is known to have existed.</param>
internal readonly record struct PartitionLag(GroupPosition Position, long? Records, TimeSpan Age);
