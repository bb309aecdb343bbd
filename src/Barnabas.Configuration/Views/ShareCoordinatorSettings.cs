namespace Barnabas.Configuration;

/// <summary>The share coordinator and the topic of its state.</summary>
public sealed record ShareCoordinatorSettings
{
    public required TimeSpan WriteTimeout { get; init; }

    public required int UpdatesPerSnapshot { get; init; }

    public required TimeSpan ColdSnapshotInterval { get; init; }

    public required TimeSpan PruneInterval { get; init; }

    /// <summary>In bytes per read while state is loaded.</summary>
    public required int LoadBufferBytes { get; init; }

    public required int TopicPartitionCount { get; init; }

    public required short TopicReplicationFactor { get; init; }

    public required int TopicInSyncReplicasMin { get; init; }

    public required int TopicSegmentBytes { get; init; }

    public static ShareCoordinatorSettings From(ConfigValues values) => new()
    {
        WriteTimeout = Durations.OfMilliseconds(ShareCoordinatorKeys.WriteTimeoutMs.In(values)),
        UpdatesPerSnapshot = ShareCoordinatorKeys.UpdatesPerSnapshot.In(values),
        ColdSnapshotInterval = Durations.OfMilliseconds(ShareCoordinatorKeys.ColdSnapshotIntervalMs.In(values)),
        PruneInterval = Durations.OfMilliseconds(ShareCoordinatorKeys.PruneIntervalMs.In(values)),
        LoadBufferBytes = ShareCoordinatorKeys.LoadBufferSize.In(values),
        TopicPartitionCount = ShareCoordinatorKeys.TopicNumPartitions.In(values),
        TopicReplicationFactor = ReplicasOf(values),
        TopicInSyncReplicasMin = values.IsSet(ShareCoordinatorKeys.TopicMinIsr)
            ? ShareCoordinatorKeys.TopicMinIsr.In(values)
            : Math.Min(ShareCoordinatorKeys.TopicMinIsr.In(values), ReplicasOf(values)),
        TopicSegmentBytes = ShareCoordinatorKeys.TopicSegmentBytes.In(values),
    };

    /// <summary>The files of small clusters that are older than share groups lower only the other factors.</summary>
    private static short ReplicasOf(ConfigValues values)
    {
        short replicas = ShareCoordinatorKeys.TopicReplicationFactor.In(values);
        return values.IsSet(ShareCoordinatorKeys.TopicReplicationFactor)
            ? replicas
            : Math.Min(replicas, GroupKeys.OffsetsTopicReplicationFactor.In(values));
    }
}
