using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>What a store needs to find a segment. The size is that of its records.</summary>
public sealed record StoredSegment(string Topic, TopicIdPartition Partition, Uuid Id, long StartOffset, int Size)
{
    /// <summary>From the metadata record (KIP-917). Aiven's plugin may keep the object's name there.</summary>
    public ReadOnlyMemory<byte> CustomMetadata { get; init; }
}
