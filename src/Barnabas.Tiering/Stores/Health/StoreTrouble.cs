using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>A run of failures of one kind of call. The message and the segment are those of the last.</summary>
public sealed record StoreTrouble(
    StoreCall Call, string Message, StoredSegment? Segment, MonotonicTime First, MonotonicTime Last);
