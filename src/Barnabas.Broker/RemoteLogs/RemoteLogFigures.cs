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
    string? Problem)
{
    /// <summary>The size of both tiers against <c>retention.bytes</c>; 0 without that limit.</summary>
    public long RetentionPercent { get; init; }

    /// <summary>The local size against <c>local.retention.bytes</c>; 0 without that limit.</summary>
    public long LocalRetentionPercent { get; init; }

    /// <summary>How long the last decision about retention has taken.</summary>
    public TimeSpan RetentionTime { get; init; }
}
