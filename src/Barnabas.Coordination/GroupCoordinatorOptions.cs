using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>The options of the group coordinator, with the names of their keys in <c>server.properties</c>.</summary>
public sealed record GroupCoordinatorOptions
{
    /// <summary>
    /// <c>offsets.topic.num.partitions</c>, default 50. Determines the partition of each group, so it must be the
    /// actual number of partitions of <c>__consumer_offsets</c>.
    /// </summary>
    public int OffsetsTopicPartitions { get; init; } = 50;

    /// <summary>
    /// <c>group.min.session.timeout.ms</c>, default 6000. Below it, requests fail with INVALID_SESSION_TIMEOUT.
    /// </summary>
    public int MinSessionTimeoutMs { get; init; } = 6_000;

    /// <summary>
    /// <c>group.max.session.timeout.ms</c>, default 1800000. Above it, requests fail with INVALID_SESSION_TIMEOUT.
    /// </summary>
    public int MaxSessionTimeoutMs { get; init; } = 1_800_000;

    /// <summary>
    /// <c>group.initial.rebalance.delay.ms</c>, default 3000: how long an empty group waits for more members before its
    /// first generation. With 0, a large group rebalances for nearly every member that joins.
    /// </summary>
    public int InitialRebalanceDelayMs { get; init; } = 3_000;

    /// <summary>
    /// <c>group.max.size</c>: the maximum number of members, unlimited by default. Others get GROUP_MAX_SIZE_REACHED.
    /// </summary>
    public int GroupMaxSize { get; init; } = int.MaxValue;

    /// <summary>
    /// The memory that the ids and metadata of a group's members may use, 64 MiB by default. Includes member ids that
    /// were assigned but not used yet. Others get GROUP_MAX_SIZE_REACHED, which is final for clients. Apache Kafka has
    /// no such limit.
    /// </summary>
    public long GroupMetadataBytesMax { get; init; } = 64L * 1024 * 1024;

    /// <summary>
    /// <c>offset.metadata.max.bytes</c>, default 4096: the maximum length of the metadata of an offset, in UTF-16 code
    /// units as in Apache Kafka. If it is exceeded, the partition fails with OFFSET_METADATA_TOO_LARGE.
    /// </summary>
    public int OffsetMetadataBytesMax { get; init; } = 4_096;

    /// <summary><c>offsets.retention.minutes</c>, default 7 days.</summary>
    public TimeSpan OffsetsRetention { get; init; } = TimeSpan.FromMinutes(10_080);

    /// <summary><c>offsets.retention.check.interval.ms</c>, default 10 minutes.</summary>
    public TimeSpan OffsetsRetentionCheckInterval { get; init; } = TimeSpan.FromMilliseconds(600_000);

    /// <summary>
    /// <c>offsets.commit.timeout.ms</c>, default 5000: how long a response waits for the replication of its records.
    /// Then it fails with COORDINATOR_NOT_AVAILABLE, although the records may be committed later.
    /// </summary>
    public TimeSpan OffsetsCommitTimeout { get; init; } = TimeSpan.FromMilliseconds(5_000);

    /// <summary>
    /// <c>offsets.load.buffer.size</c>, default 5 MiB: how much of the log is read at once when a partition is loaded.
    /// The buffer is larger if a single batch is.
    /// </summary>
    public int OffsetsLoadBufferBytesMax { get; init; } = 5 * 1024 * 1024;

    /// <summary>
    /// How many partitions are loaded at the same time, each with a buffer of its own; more than the threads of the
    /// loading mailbox are useless.
    /// </summary>
    public int ParallelLoads { get; init; } = 1;

    /// <summary>
    /// <c>group.consumer.max.size</c>: the maximum number of members, unlimited by default. Others get
    /// GROUP_MAX_SIZE_REACHED.
    /// </summary>
    public int ConsumerGroupMaxSize { get; init; } = int.MaxValue;

    /// <summary>
    /// <c>group.consumer.assignors</c>: the assignors that members can choose; the first one is the default.
    /// </summary>
    public IReadOnlyList<string> ConsumerAssignors { get; init; } = ["uniform", "range"];

    /// <summary><c>group.consumer.migration.policy</c>, default bidirectional.</summary>
    public MigrationPolicy MigrationPolicy { get; init; } = MigrationPolicy.Bidirectional;

    /// <summary>
    /// <c>group.consumer.regex.refresh.interval.ms</c>, default 10 minutes: how often the topics of a pattern are
    /// matched again, if no topic was created before.
    /// </summary>
    public TimeSpan PatternRefreshInterval { get; init; } = TimeSpan.FromMilliseconds(600_000);

    /// <summary>
    /// Returns the current configuration of a consumer group. Called on the coordinator's mailbox for each heartbeat.
    /// </summary>
    public Func<string, EpochGroupConfig> ConsumerConfig { get; init; } = static _ => EpochGroupConfig.Default;

    /// <summary>Like <see cref="ConsumerConfig"/>, for a share group.</summary>
    public Func<string, EpochGroupConfig> ShareConfig { get; init; } = static _ => EpochGroupConfig.Default;

    /// <summary><c>group.share.max.size</c>: the maximum of members. Others get GROUP_MAX_SIZE_REACHED.</summary>
    public int ShareGroupMaxSize { get; init; } = 200;

    /// <summary>
    /// <c>group.share.initialize.retry.interval.ms</c>: the longest pause before a failed initialization of share
    /// partitions is repeated.
    /// </summary>
    public int ShareInitializeRetryMs { get; init; } = 30_000;

    /// <summary>
    /// Whether the cluster has share or streams groups at the moment. While it does not, such groups in the log stay as
    /// they are, and their ids are reserved. Called on the coordinator's mailbox.
    /// </summary>
    public Func<GroupKind, bool> Offers { get; init; } = static _ => true;

    /// <summary>Called with the group and the reason when a rebalance begins. Must not block.</summary>
    public Action<string, string>? Rebalanced { get; init; }

    /// <summary>Like <see cref="ConsumerConfig"/>, for a streams group.</summary>
    public Func<string, StreamsGroupConfig> StreamsConfig { get; init; } = static _ => StreamsGroupConfig.Default;

    /// <summary><c>group.streams.max.size</c>: like <see cref="ConsumerGroupMaxSize"/>, for a streams group.</summary>
    public int StreamsGroupMaxSize { get; init; } = int.MaxValue;

    /// <summary>
    /// False writes offsets in version 3, which brokers before Kafka 3.5 need. The topic id is then only a hint.
    /// </summary>
    public bool StoresTopicIds { get; init; } = true;

    /// <summary>
    /// A time before this node has read any metadata. No earlier commit is for the successor of a topic whose deletion
    /// it hears of.
    /// </summary>
    public long StartedAtMs { get; init; }

    /// <summary>
    /// The ends of this node's logs of <c>__consumer_offsets</c> at its start. They confirm that a commit is older than
    /// <see cref="StartedAtMs"/>, whose timestamp may be from another clock.
    /// </summary>
    public IReadOnlyDictionary<int, long> LogEndsAtStart { get; init; } = new Dictionary<int, long>();

    /// <summary>
    /// For records that other brokers have written, or an earlier <c>offsets.topic.compression.codec</c>.
    /// </summary>
    public CompressionCodecs Codecs { get; init; } = new();

    /// <summary>True while a successor would serve the offsets of a deleted topic that are left in the log.</summary>
    public Func<bool> MustStay { get; init; } = static () => false;

    /// <summary>True while the node cannot follow the metadata. No offsets are returned then.</summary>
    public Func<bool> MayMissDeletions { get; init; } = static () => false;

    /// <summary>
    /// Tells the topics whose deletion is committed but has not been reported yet; null if there are none. A request
    /// for their offsets has to be retried.
    /// </summary>
    public Func<Predicate<string>?> PendingDeletions { get; init; } = static () => null;
}
