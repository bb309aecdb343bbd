using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>The buffered records of one input partition. The first one is already deserialized.</summary>
internal abstract class PartitionQueue(TopicPartition partition) : IInputRecord
{
    public TopicPartition Partition => partition;

    /// <summary>Number of buffered records, including the first one.</summary>
    public abstract int Count { get; }

    /// <summary>The timestamp of the first record. Valid only if <see cref="Count"/> is greater than 0.</summary>
    public long HeadTimestampMs { get; protected set; }

    /// <summary>The greatest timestamp of the processed records; -1 before the first.</summary>
    public long PartitionTimeMs { get; set; } = TaskContext.Unknown;

    /// <summary>The offset to commit; null before the first record.</summary>
    public abstract Offset? NextOffset { get; }

    /// <summary>The record that is being processed, as consumed.</summary>
    public abstract ConsumeResult Processed { get; }

    public abstract void Add(in ConsumeResult record);

    /// <summary>Removes the first record and processes it through the topology.</summary>
    public abstract void ProcessHead();
}
