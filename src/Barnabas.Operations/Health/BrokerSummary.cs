namespace Barnabas.Operations;

/// <summary>The load of a broker.</summary>
/// <param name="Bytes">The size of its replicas; null if it has not reported them.</param>
/// <param name="DiskUsedPercent">Of its fullest volume; null if that is unknown.</param>
public sealed record BrokerSummary(
    int Id,
    string? Address,
    string? Rack,
    BrokerState State,
    int Leaders,
    int Replicas,
    long? Bytes,
    int? DiskUsedPercent);
