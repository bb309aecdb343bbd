using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>The share coordinator and its topic, <c>__share_group_state</c>.</summary>
public static class ShareCoordinatorKeys
{
    public static readonly ConfigKey<int> ColdSnapshotIntervalMs =
        Key<int>("share.coordinator.cold.partition.snapshot.interval.ms", Int, "300000", Low, Fixed,
            "How often an idle share partition gets a snapshot.",
            AtLeast(1),
            isInternal: true);

    public static readonly ConfigKey<int> LoadBufferSize =
        Key<int>("share.coordinator.load.buffer.size", Int, "5242880", High, Fixed,
            "How many bytes are read at once when share state is loaded.",
            AtLeast(1));

    public static readonly ConfigKey<int> UpdatesPerSnapshot =
        Key<int>("share.coordinator.snapshot.update.records.per.snapshot", Int, "500", Medium, Fixed,
            "How many changes of share state lie between two snapshots.",
            Between(0, 500));

    public static readonly ConfigKey<short> TopicMinIsr =
        Key<short>("share.coordinator.state.topic.min.isr", Short, "2", High, Fixed,
            "How many replicas of the share state topic must be in sync.",
            AtLeast(1));

    public static readonly ConfigKey<int> TopicNumPartitions =
        Key<int>("share.coordinator.state.topic.num.partitions", Int, "50", High, Fixed,
            "How many partitions the share state topic gets. Not to be changed afterwards.",
            AtLeast(1));

    public static readonly ConfigKey<int> PruneIntervalMs =
        Key<int>("share.coordinator.state.topic.prune.interval.ms", Int, "300000", Low, Fixed,
            "How often unneeded share state is deleted.",
            AtLeast(1),
            isInternal: true);

    public static readonly ConfigKey<short> TopicReplicationFactor =
        Key<short>("share.coordinator.state.topic.replication.factor", Short, "3", High, Fixed,
            "How many replicas the share state topic gets. If not set, at most offsets.topic.replication.factor.",
            AtLeast(1));

    public static readonly ConfigKey<int> TopicSegmentBytes =
        Key<int>("share.coordinator.state.topic.segment.bytes", Int, "104857600", High, Fixed,
            "The segment size of the share state topic.",
            AtLeast(1));

    public static readonly ConfigKey<int> WriteTimeoutMs =
        Key<int>("share.coordinator.write.timeout.ms", Int, "5000", High, Fixed,
            "How long a write of the share coordinator may take.",
            AtLeast(1));

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        ColdSnapshotIntervalMs,
        LoadBufferSize,
        UpdatesPerSnapshot,
        TopicMinIsr,
        TopicNumPartitions,
        PruneIntervalMs,
        TopicReplicationFactor,
        TopicSegmentBytes,
        WriteTimeoutMs,
    ];

    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("share.coordinator.append.linger.ms", Int, "-1", Medium, Fixed,
            "How long Kafka's share coordinator gathers records. Barnabas writes those that have arrived at once.",
            AtLeast(-1)),
        Row("share.coordinator.cached.buffer.max.bytes", Int, "1048588", Medium, ClusterWide,
            "How large a write buffer Kafka's share coordinator keeps for reuse.",
            AtLeast(524288)),
        Row("share.coordinator.state.topic.compression.codec", Int, "0", High, Fixed,
            "The codec of the share state topic, as a number. Barnabas writes it uncompressed."),
        Row("share.coordinator.threads", Int, "1", Medium, Fixed,
            "How many threads serve share state in Kafka. Barnabas has one.",
            AtLeast(1)),
    ];
}
