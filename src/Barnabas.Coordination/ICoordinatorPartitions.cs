using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>Informs a coordinator about the leadership of its topic's partitions. From any thread.</summary>
public interface ICoordinatorPartitions
{
    /// <summary>The number of partitions of the coordinator's topic. Later changes of it are not supported.</summary>
    int PartitionCount { get; }

    /// <summary>This node has become the leader in this epoch, and must load the log.</summary>
    void OnLeadershipGained(int partition, LeaderEpoch epoch);

    /// <summary>Another node has become the leader in this epoch, or the partition cannot be served here.</summary>
    void OnLeadershipLost(int partition, LeaderEpoch epoch);

    /// <summary>The topic was deleted. The leader epochs and offsets of its successor start over.</summary>
    void OnDeleted();

    /// <summary>Topics were deleted, and the metadata without them are published.</summary>
    void OnOtherTopicsDeleted()
    {
    }

    /// <summary>The high watermark of a partition that this node leads in this epoch has advanced.</summary>
    void OnHighWatermark(int partition, LeaderEpoch epoch, Offset highWatermark);
}
