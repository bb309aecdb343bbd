using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Consumer groups of both protocols and their offsets.</summary>
public static class GroupKeys
{
    public static readonly ConfigKey<int> GroupMinSessionTimeoutMs =
        Key<int>("group.min.session.timeout.ms", Int, "6000", Medium, Fixed,
            "The shortest session timeout that a member may ask for.");

    public static readonly ConfigKey<int> GroupMaxSessionTimeoutMs =
        Key<int>("group.max.session.timeout.ms", Int, "1800000", Medium, Fixed,
            "The longest session timeout that a member may ask for.");

    public static readonly ConfigKey<int> GroupInitialRebalanceDelayMs =
        Key<int>("group.initial.rebalance.delay.ms", Int, "3000", Medium, Fixed,
            "How long an empty group waits for more members before its first assignment.");

    public static readonly ConfigKey<int> GroupMaxSize =
        Key<int>("group.max.size", Int, "2147483647", Medium, Fixed,
            "How many members a group may have.",
            AtLeast(1));

    public static readonly ConfigKey<int> OffsetMetadataMaxBytes =
        Key<int>("offset.metadata.max.bytes", Int, "4096", High, Fixed,
            "The longest text that may be committed beside an offset.");

    public static readonly ConfigKey<int> OffsetsCommitTimeoutMs =
        Key<int>("offsets.commit.timeout.ms", Int, "5000", High, Fixed,
            "How long a write of the coordinator may take until its replicas have it.",
            AtLeast(1));

    public static readonly ConfigKey<bool> CoordinatorCheckCrcs =
        Key<bool>("barnabas.coordinator.check.crcs", Bool, "true", Low, Fixed,
            "Whether a coordinator refuses a log that has a batch with a wrong checksum. With false it uses the " +
            "batch, as Apache Kafka does, and a damaged offset can make consumers skip records.");

    public static readonly ConfigKey<int> OffsetsLoadBufferSize =
        Key<int>("offsets.load.buffer.size", Int, "5242880", High, Fixed,
            "How many bytes are read at once when a coordinator loads its state.",
            AtLeast(1));

    public static readonly ConfigKey<int> OffsetsRetentionMinutes =
        Key<int>("offsets.retention.minutes", Int, "10080", High, Fixed,
            "How long the offsets of an empty group are kept.",
            AtLeast(1));

    public static readonly ConfigKey<long> OffsetsRetentionCheckIntervalMs =
        Key<long>("offsets.retention.check.interval.ms", Long, "600000", High, Fixed,
            "How often the coordinator looks for offsets to forget.",
            AtLeast(1));

    public static readonly ConfigKey<int> OffsetsTopicNumPartitions =
        Key<int>("offsets.topic.num.partitions", Int, "50", High, Fixed,
            "How many partitions the topic of offsets gets. Not to be changed afterwards.",
            AtLeast(1));

    public static readonly ConfigKey<short> OffsetsTopicReplicationFactor =
        Key<short>("offsets.topic.replication.factor", Short, "3", High, Fixed,
            "How many replicas the topic of offsets gets.",
            AtLeast(1));

    public static readonly ConfigKey<int> OffsetsTopicSegmentBytes =
        Key<int>("offsets.topic.segment.bytes", Int, "104857600", High, Fixed,
            "The segment size of the topic of offsets. Small segments load and compact faster.",
            AtLeast(1));

    public static readonly ConfigKey<IReadOnlyList<string>> RebalanceProtocols =
        Key<IReadOnlyList<string>>(
            "group.coordinator.rebalance.protocols", Names, "classic,consumer,streams", Medium, Fixed,
            "The group protocols that are offered. Share groups depend only on the feature share.version.",
            Set(emptyAllowed: false, "consumer", "classic", "share", "streams"));

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        GroupMinSessionTimeoutMs,
        GroupMaxSessionTimeoutMs,
        GroupInitialRebalanceDelayMs,
        GroupMaxSize,
        OffsetMetadataMaxBytes,
        OffsetsCommitTimeoutMs,
        CoordinatorCheckCrcs,
        OffsetsLoadBufferSize,
        OffsetsRetentionMinutes,
        OffsetsRetentionCheckIntervalMs,
        OffsetsTopicNumPartitions,
        OffsetsTopicReplicationFactor,
        OffsetsTopicSegmentBytes,
        RebalanceProtocols,
    ];

    /// <summary>The keys that are known and checked, and have no effect yet.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("offsets.topic.compression.codec", Int, "0", High, Fixed,
            "The codec of the topic of offsets, as a number."),
        Row("group.coordinator.threads", Int, "4", High, Fixed,
            "Kafka's threads for groups. Barnabas gives each coordinator shard a mailbox.",
            AtLeast(1)),
        Row("group.coordinator.background.threads", Int, "2", High, Fixed,
            "Kafka's threads for group chores.",
            AtLeast(1)),
        Row("group.coordinator.append.linger.ms", Int, "-1", Medium, Fixed,
            "How long a coordinator gathers records before it writes them; -1 adapts.",
            AtLeast(-1)),
        Row("group.coordinator.cached.buffer.max.bytes", Int, "1048588", Medium, ClusterWide,
            "How large a write buffer Kafka's coordinator keeps for reuse.",
            AtLeast(524288)),
    ];
}
