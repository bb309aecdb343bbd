using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>A partition that is named in a request with acknowledgements, and their result.</summary>
internal struct AcknowledgedPartition : IComparable<AcknowledgedPartition>
{
    public TopicIdPartition Id;

    /// <summary>Its part of the ranges of the request.</summary>
    public int FirstRange;
    public int RangeCount;

    public ErrorCode Error;
    public string? Message;

    public readonly int CompareTo(AcknowledgedPartition other) => Id.CompareTo(other.Id);
}
