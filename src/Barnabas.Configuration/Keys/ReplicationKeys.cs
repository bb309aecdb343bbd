using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Replication between brokers.</summary>
public static class ReplicationKeys
{
    public static readonly ConfigKey<long> ReplicaHighWatermarkCheckpointIntervalMs =
        Key<long>("replica.high.watermark.checkpoint.interval.ms", Long, "5000", High, Fixed,
            "How often the high watermarks are written to disk.");

    public static readonly ConfigKey<long> LagTimeMaxMs =
        Key<long>("replica.lag.time.max.ms", Long, "30000", High, Fixed,
            "How long a follower may lag before it leaves the in-sync replicas.");

    public static readonly ConfigKey<int> FetchWaitMaxMs =
        Key<int>("replica.fetch.wait.max.ms", Int, "500", High, Fixed,
            "How long a follower's fetch may wait for data.");

    public static readonly ConfigKey<int> FetchMinBytes =
        Key<int>("replica.fetch.min.bytes", Int, "1", High, Fixed,
            "How many bytes a follower's fetch waits for.");

    public static readonly ConfigKey<int> FetchMaxBytes =
        Key<int>("replica.fetch.max.bytes", Int, "1048576", Medium, Fixed,
            "The most bytes per partition in a follower's fetch.",
            AtLeast(0));

    public static readonly ConfigKey<int> FetchResponseMaxBytes =
        Key<int>("replica.fetch.response.max.bytes", Int, "10485760", Medium, Fixed,
            "The most bytes in the answer to a follower's fetch.",
            AtLeast(0));

    public static readonly ConfigKey<int> FetchBackoffMs =
        Key<int>("replica.fetch.backoff.ms", Int, "1000", Medium, Fixed,
            "The longest pause after a failed follower fetch; the first pauses are shorter.",
            AtLeast(0));

    public static readonly ConfigKey<int> SocketTimeoutMs =
        Key<int>("replica.socket.timeout.ms", Int, "30000", High, Fixed,
            "How long a follower waits for an answer.");

    public static readonly ConfigKey<string?> SelectorClass =
        Key<string?>("replica.selector.class", Text, null, Medium, Fixed,
            "org.apache.kafka.common.replica.RackAwareReplicaSelector lets consumers read from a replica in their "
            + "rack; no other class is known.");

    public static readonly ConfigKey<int> FetchersPerBroker =
        Key<int>("num.replica.fetchers", Int, "1", High, ClusterWide,
            "How many connections fetch from one other broker.",
            AtLeast(1));

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        ReplicaHighWatermarkCheckpointIntervalMs,
        LagTimeMaxMs,
        FetchWaitMaxMs,
        FetchMinBytes,
        FetchMaxBytes,
        FetchResponseMaxBytes,
        FetchBackoffMs,
        SocketTimeoutMs,
        SelectorClass,
        FetchersPerBroker,
        // Read by the controller.
        Key<bool>("unclean.leader.election.enable", Bool, "false", High, ClusterWide,
            "Whether a replica that is not in sync may lead if no other is left, which loses records."),
    ];

    /// <summary>The keys that are known and checked, and have no effect yet.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("replica.socket.receive.buffer.bytes", Int, "65536", High, Fixed,
            "The receive buffer of a follower's connection."),
        Row("num.replica.alter.log.dirs.threads", Int, null, High, Fixed,
            "How many threads move replicas between directories."),
    ];
}
