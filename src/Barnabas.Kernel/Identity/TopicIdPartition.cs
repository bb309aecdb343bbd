using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// A partition, identified by the id of its topic (KIP-516): unlike a name, an id is never reused. Sorted by topic.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct TopicIdPartition(Uuid TopicId, int Partition) : IComparable<TopicIdPartition>
{
    public int CompareTo(TopicIdPartition other)
    {
        int topic = TopicId.CompareTo(other.TopicId);
        return topic != 0 ? topic : Partition.CompareTo(other.Partition);
    }

    public override string ToString() => $"{TopicId}:{Partition}";
}
