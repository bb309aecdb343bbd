using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The state of a tiered partition at its leader.</summary>
/// <param name="CopyLagBytes">The size of the sealed segments that are not uploaded yet.</param>
/// <param name="Problem">Why the last upload or deletion has failed; null after a success.</param>
public sealed record RemoteLogFigures(
    TopicPartition Partition,
    int RemoteSegments,
    long RemoteBytes,
    int CopyLagSegments,
    long CopyLagBytes,
    int DeleteLagSegments,
    long DeleteLagBytes,
    string? Problem);
