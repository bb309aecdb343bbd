using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>The high watermarks of partitions, on whichever brokers lead them. From any thread.</summary>
public interface IPartitionEnds
{
    /// <summary>Does not block. The callback of each partition is called once, on any thread.</summary>
    /// <param name="partitions">Without duplicates.</param>
    void Read(IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, Offset End)> Done)> partitions);
}
