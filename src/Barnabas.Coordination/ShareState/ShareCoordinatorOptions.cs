using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>The settings of the share coordinator, with Kafka's defaults.</summary>
public sealed record ShareCoordinatorOptions
{
    /// <summary>The number of partitions of <c>__share_group_state</c>.</summary>
    public int StateTopicPartitions { get; init; } = 50;

    /// <summary>After this many updates of a share partition, the next change is written as a snapshot.</summary>
    public int UpdatesPerSnapshot { get; init; } = 500;

    public TimeSpan ColdSnapshotInterval { get; init; } = TimeSpan.FromMinutes(5);

    public TimeSpan PruneInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a write waits for its replication.</summary>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public int LoadBufferBytesMax { get; init; } = 5 * 1024 * 1024;

    public CompressionCodecs Codecs { get; init; } = new();
}
