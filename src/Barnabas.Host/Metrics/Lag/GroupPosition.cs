namespace Barnabas.Host;

/// <summary>How far a group has read a partition.</summary>
/// <param name="Offset">The committed offset, or the start offset of a share group; negative if it is unknown.</param>
/// <param name="End">The high watermark according to the leader; null if it did not answer.</param>
/// <param name="Completed">The records after <paramref name="Offset"/> that a share group is done with.</param>
internal readonly record struct GroupPosition(
    string Group, TopicPartition Partition, long Offset, long? End, long Completed = 0);
