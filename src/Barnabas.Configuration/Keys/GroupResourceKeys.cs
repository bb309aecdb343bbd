using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>The keys that can be set for a share or streams group.</summary>
public static class GroupResourceKeys
{
    public static readonly ConfigKey<bool> DeadLetterCopyRecordEnable =
        Key<bool>("errors.deadletterqueue.copy.record.enable", Bool, "false", Medium, Fixed,
            "Whether an undeliverable record is copied in full (KIP-1191).");

    public static readonly ConfigKey<string> DeadLetterTopicName =
        Key<string>("errors.deadletterqueue.topic.name", Text, "", Medium, Fixed,
            "The topic for undeliverable records. Empty: they are dropped.");

    public static readonly ConfigKey<int> ShareAssignmentIntervalMs =
        Key<int>("share.assignment.interval.ms", Int, "1000", Medium, Fixed,
            "The pause between two assignments of a share group.",
            AtLeast(0));

    public static readonly ConfigKey<bool> ShareAssignorOffloadEnable =
        Key<bool>("share.assignor.offload.enable", Bool, "true", Medium, Fixed,
            "Whether assignments of a share group are computed on another thread.",
            isInternal: true);

    public static readonly ConfigKey<string> ShareAutoOffsetReset =
        Key<string>("share.auto.offset.reset", Text, "latest", Medium, Fixed,
            "Where a share group begins when it has no position.",
            OffsetReset);

    public static readonly ConfigKey<int> ShareDeliveryCountLimit =
        Key<int>("share.delivery.count.limit", Int, "5", Medium, Fixed,
            "How often a record is tried before it counts as undeliverable.",
            AtLeast(2));

    public static readonly ConfigKey<int> ShareHeartbeatIntervalMs =
        Key<int>("share.heartbeat.interval.ms", Int, "5000", Medium, Fixed,
            "The heartbeat interval given to members of a share group.",
            AtLeast(1));

    public static readonly ConfigKey<string> ShareIsolationLevel =
        Key<string>("share.isolation.level", Text, "read_uncommitted", Medium, Fixed,
            "Whether a share group reads records of open transactions.",
            OneOf("read_committed", "read_uncommitted"));

    public static readonly ConfigKey<int> SharePartitionMaxRecordLocks =
        Key<int>("share.partition.max.record.locks", Int, "2000", Medium, Fixed,
            "How many records of a partition may be reserved at once.",
            AtLeast(100));

    public static readonly ConfigKey<int> ShareRecordLockDurationMs =
        Key<int>("share.record.lock.duration.ms", Int, "30000", Medium, Fixed,
            "How long a delivered record is reserved for its consumer.",
            AtLeast(1000));

    public static readonly ConfigKey<bool> ShareRenewAcknowledgeEnable =
        Key<bool>("share.renew.acknowledge.enable", Bool, "true", Medium, Fixed,
            "Whether a consumer may prolong that time.");

    public static readonly ConfigKey<int> ShareSessionTimeoutMs =
        Key<int>("share.session.timeout.ms", Int, "45000", Medium, Fixed,
            "After how long without heartbeat a member of a share group is gone.",
            AtLeast(1));

    public static readonly ConfigKey<long> StreamsAcceptableRecoveryLag =
        Key<long>("streams.acceptable.recovery.lag", Long, "10000", Medium, Fixed,
            "How far behind a copy may be and still count as caught up.",
            AtLeast(0),
            isInternal: true);

    public static readonly ConfigKey<int> StreamsAssignmentIntervalMs =
        Key<int>("streams.assignment.interval.ms", Int, "1000", Medium, Fixed,
            "The pause between two assignments of a streams group.",
            AtLeast(0));

    public static readonly ConfigKey<string?> StreamsAssignorName =
        Key<string?>("streams.assignor.name", Text, null, Medium, Fixed,
            "The assignor of a streams group.");

    public static readonly ConfigKey<bool> StreamsAssignorOffloadEnable =
        Key<bool>("streams.assignor.offload.enable", Bool, "true", Medium, Fixed,
            "Whether assignments of a streams group are computed on another thread.",
            isInternal: true);

    public static readonly ConfigKey<int> StreamsHeartbeatIntervalMs =
        Key<int>("streams.heartbeat.interval.ms", Int, "5000", Medium, Fixed,
            "The heartbeat interval given to members of a streams group.",
            AtLeast(1));

    public static readonly ConfigKey<int> StreamsInitialRebalanceDelayMs =
        Key<int>("streams.initial.rebalance.delay.ms", Int, "3000", Medium, Fixed,
            "How long an empty streams group waits for more members.",
            AtLeast(0));

    public static readonly ConfigKey<int> StreamsNumStandbyReplicas =
        Key<int>("streams.num.standby.replicas", Int, "0", Medium, Fixed,
            "How many standby copies each task gets.",
            AtLeast(0));

    public static readonly ConfigKey<int> StreamsNumWarmupReplicas =
        Key<int>("streams.num.warmup.replicas", Int, "2", Medium, Fixed,
            "How many tasks may restore their state before they move. Unless it is set, tasks move at once.",
            AtLeast(0),
            isInternal: true);

    public static readonly ConfigKey<IReadOnlyList<string>> StreamsRackAwareAssignmentTags =
        Key<IReadOnlyList<string>>("streams.rack.aware.assignment.tags", Names, "", Low, Fixed,
            "Client tags that members are warned about lacking. They do not affect the assignment.",
            Set(emptyAllowed: true));

    public static readonly ConfigKey<int> StreamsSessionTimeoutMs =
        Key<int>("streams.session.timeout.ms", Int, "45000", Medium, Fixed,
            "After how long without heartbeat a member of a streams group is gone.",
            AtLeast(1));

    public static readonly ConfigKey<int> StreamsTaskOffsetIntervalMs =
        Key<int>("streams.task.offset.interval.ms", Int, "60000", Medium, Fixed,
            "How often members report the progress of their tasks.",
            AtLeast(1),
            isInternal: true);

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        DeadLetterCopyRecordEnable,
        DeadLetterTopicName,
        ShareAssignmentIntervalMs,
        ShareAssignorOffloadEnable,
        ShareAutoOffsetReset,
        ShareDeliveryCountLimit,
        ShareHeartbeatIntervalMs,
        ShareIsolationLevel,
        SharePartitionMaxRecordLocks,
        ShareRecordLockDurationMs,
        ShareRenewAcknowledgeEnable,
        ShareSessionTimeoutMs,
        StreamsAcceptableRecoveryLag,
        StreamsAssignmentIntervalMs,
        StreamsAssignorName,
        StreamsAssignorOffloadEnable,
        StreamsHeartbeatIntervalMs,
        StreamsInitialRebalanceDelayMs,
        StreamsNumStandbyReplicas,
        StreamsNumWarmupReplicas,
        StreamsRackAwareAssignmentTags,
        StreamsSessionTimeoutMs,
        StreamsTaskOffsetIntervalMs,
    ];
}
