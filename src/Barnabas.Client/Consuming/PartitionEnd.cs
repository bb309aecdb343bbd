using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>A consumer has read all that a partition contains; see <see cref="ConsumerOptions.EndReached"/>.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The offset that the next record will have.</param>
public readonly record struct PartitionEnd(TopicPartition Partition, Offset Offset);
