using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Remote storage (KIP-405).</summary>
public static class TieringKeys
{
    public static readonly ConfigKey<bool> Enable =
        Key<bool>("remote.log.storage.system.enable", Bool, "false", Medium, Fixed,
            "Whether segments may be moved to remote storage.");

    public static readonly ConfigKey<long> LocalRetentionBytes =
        Key<long>("log.local.retention.bytes", Long, "-2", Medium, ClusterWide,
            "How much of a tiered partition stays local; -2 follows log.retention.bytes. Default of " +
            "local.retention.bytes.",
            AtLeast(-2));

    public static readonly ConfigKey<long> LocalRetentionMs =
        Key<long>("log.local.retention.ms", Long, "-2", Medium, ClusterWide,
            "How long records of a tiered partition stay local; -2 follows log.retention.ms. Default of " +
            "local.retention.ms.",
            AtLeast(-2));

    public static readonly ConfigKey<long> CopyLagBytes =
        Key<long>("log.remote.copy.lag.bytes", Long, "-1", Medium, ClusterWide,
            "How many newer bytes must follow a segment before it is copied. Default of " +
            "remote.copy.lag.bytes.",
            AtLeast(-1));

    public static readonly ConfigKey<long> CopyLagMs =
        Key<long>("log.remote.copy.lag.ms", Long, "0", Medium, ClusterWide,
            "How old a segment must be before it is copied. Default of remote.copy.lag.ms.",
            AtLeast(-1));

    public static readonly ConfigKey<int> FetchMaxWaitMs =
        Key<int>("remote.fetch.max.wait.ms", Int, "500", Medium, ClusterWide,
            "How long a fetch waits for remote data.",
            AtLeast(1));

    public static readonly ConfigKey<long> ListOffsetsTimeoutMs =
        Key<long>("remote.list.offsets.request.timeout.ms", Long, "30000", Medium, ClusterWide,
            "How long looking up offsets in remote data may take.",
            AtLeast(1));

    public static readonly ConfigKey<int> CopierThreads =
        Key<int>("remote.log.manager.copier.thread.pool.size", Int, "10", Medium, ClusterWide,
            "How many threads upload segments.",
            AtLeast(1));

    public static readonly ConfigKey<long> CopyBytesPerSecond =
        Key<long>("remote.log.manager.copy.max.bytes.per.second", Long, "9223372036854775807", Medium, ClusterWide,
            "How fast segments are uploaded.",
            AtLeast(1));

    public static readonly ConfigKey<int> ExpirationThreads =
        Key<int>("remote.log.manager.expiration.thread.pool.size", Int, "10", Medium, ClusterWide,
            "How many threads delete remote segments.",
            AtLeast(1));

    public static readonly ConfigKey<long> FetchBytesPerSecond =
        Key<long>("remote.log.manager.fetch.max.bytes.per.second", Long, "9223372036854775807", Medium, ClusterWide,
            "How fast remote data is read.",
            AtLeast(1));

    public static readonly ConfigKey<int> FollowerThreads =
        Key<int>("remote.log.manager.follower.thread.pool.size", Int, "2", Medium, ClusterWide,
            "How many threads download the state with which new followers begin.",
            AtLeast(1));

    public static readonly ConfigKey<long> TaskIntervalMs =
        Key<long>("remote.log.manager.task.interval.ms", Long, "30000", Low, Fixed,
            "How often remote segments are checked for expiry, and the longest pause after a failure.",
            AtLeast(1));

    public static readonly ConfigKey<string> MetadataPrefix =
        Key<string>("remote.log.metadata.manager.impl.prefix", Text, "rlmm.config.", Medium, Fixed,
            "The prefix of the keys for __remote_log_metadata.",
            NonEmpty);

    public static readonly ConfigKey<int> PendingReadsMax =
        Key<int>("remote.log.reader.max.pending.tasks", Int, "100", Medium, Fixed,
            "How many remote reads may wait.",
            AtLeast(1));

    public static readonly ConfigKey<int> ReaderThreads =
        Key<int>("remote.log.reader.threads", Int, "10", Medium, ClusterWide,
            "How many threads read remote data.",
            AtLeast(1));

    public static readonly ConfigKey<string?> StorageClassName =
        Key<string?>("remote.log.storage.manager.class.name", Text, null, Medium, Fixed,
            "Selects a built-in store by the name of the Java class whose layout it has.",
            NonEmpty);

    public static readonly ConfigKey<string> StoragePrefix =
        Key<string>("remote.log.storage.manager.impl.prefix", Text, "rsm.config.", Medium, Fixed,
            "The prefix of the store's keys.",
            NonEmpty);

    public static readonly ConfigKey<bool> FollowerSkipsTiered =
        Key<bool>("follower.fetch.last.tiered.offset.enable", Bool, "false", Medium, ClusterWide,
            "Whether an empty follower starts after what was moved to remote storage.");

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        Enable,
        LocalRetentionBytes,
        LocalRetentionMs,
        CopyLagBytes,
        CopyLagMs,
        FetchMaxWaitMs,
        ListOffsetsTimeoutMs,
        CopierThreads,
        CopyBytesPerSecond,
        ExpirationThreads,
        FetchBytesPerSecond,
        FollowerThreads,
        TaskIntervalMs,
        MetadataPrefix,
        PendingReadsMax,
        ReaderThreads,
        StorageClassName,
        StoragePrefix,
        FollowerSkipsTiered,
    ];

    /// <summary>The keys that are known and checked, and have no effect yet.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("remote.log.index.file.cache.total.size.bytes", Long, "1073741824", Low, ClusterWide,
            "Disk for copies of remote indexes.",
            AtLeast(1)),
        Row("remote.log.index.file.cache.ttl.ms", Long, "900000", Low, Fixed,
            "How long an unused copy is kept.",
            AtLeast(-1),
            isInternal: true),
        Row("remote.log.manager.copy.quota.window.num", Int, "11", Medium, Fixed,
            "How many samples that quota keeps.",
            AtLeast(1)),
        Row("remote.log.manager.copy.quota.window.size.seconds", Int, "1", Medium, Fixed,
            "How long one sample of it is.",
            AtLeast(1)),
        Row("remote.log.manager.fetch.quota.window.num", Int, "11", Medium, Fixed,
            "How many samples that quota keeps.",
            AtLeast(1)),
        Row("remote.log.manager.fetch.quota.window.size.seconds", Int, "1", Medium, Fixed,
            "How long one sample of it is.",
            AtLeast(1)),
        Row("remote.log.manager.task.retry.backoff.ms", Long, "500", Low, Fixed,
            "The first pause after failed remote work.",
            AtLeast(1),
            isInternal: true),
        Row("remote.log.manager.task.retry.backoff.max.ms", Long, "30000", Low, Fixed,
            "The longest such pause.",
            AtLeast(1),
            isInternal: true),
        Row("remote.log.manager.task.retry.jitter", Real, "0.2", Low, Fixed,
            "The random part of such pauses.",
            Between(0, 0.5m),
            isInternal: true),
        Row("remote.log.manager.thread.pool.size", Int, "2", Medium, Fixed,
            "How many threads do remote work.",
            AtLeast(1)),
        Row("remote.log.metadata.custom.metadata.max.bytes", Int, "128", Low, Fixed,
            "How many bytes of its own a remote store may keep per segment.",
            AtLeast(0)),
        Row(
            "remote.log.metadata.manager.class.name",
            Text,
            "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager",
            Medium,
            Fixed,
            "A Java class that keeps remote metadata. Barnabas loads no Java plug-ins.",
            NonEmpty),
        Row("remote.log.metadata.manager.class.path", Text, null, Medium, Fixed,
            "Where that class is found."),
        Row("remote.log.metadata.manager.listener.name", Text, null, Medium, Fixed,
            "The listener that it connects to.",
            NonEmpty),
        Row("remote.log.storage.manager.class.path", Text, null, Medium, Fixed,
            "Where that class is found."),
    ];
}
