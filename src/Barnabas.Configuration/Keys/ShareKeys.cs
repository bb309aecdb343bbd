using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Share groups (KIP-932): what holds for all of them, and the limits of what each may set.</summary>
public static class ShareKeys
{
    public static readonly ConfigKey<int> MaxShareSessions =
        Key<int>("group.share.max.share.sessions", Int, "2000", Medium, Fixed,
            "How many share sessions a broker remembers.",
            AtLeast(1));

    public static readonly ConfigKey<int> MaxSize =
        Key<int>("group.share.max.size", Int, "200", Medium, Fixed,
            "How many members a share group may have.",
            Between(1, 1000));

    public static readonly ConfigKey<int> InitializeRetryIntervalMs =
        Key<int>("group.share.initialize.retry.interval.ms", Int, "30000", Low, Fixed,
            "The pause before initialising share state is tried again.",
            AtLeast(1),
            isInternal: true);

    public static readonly ConfigKey<bool> DeadLetterAutoCreateTopicsEnable =
        Key<bool>("errors.deadletterqueue.auto.create.topics.enable", Bool, "false", Medium, ClusterWide,
            "Whether topics for undeliverable records are created by themselves (KIP-1191).");

    public static readonly ConfigKey<string> DeadLetterTopicNamePrefix =
        Key<string>("errors.deadletterqueue.topic.name.prefix", Text, "dlq.", Medium, ClusterWide,
            "How names of topics for undeliverable records must begin.");

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        MaxShareSessions,
        MaxSize,
        InitializeRetryIntervalMs,
        DeadLetterAutoCreateTopicsEnable,
        DeadLetterTopicNamePrefix,
        Key<bool>("group.share.assignor.offload.enable", Bool, "true", Medium, ClusterWide,
            "Whether assignments of share groups are computed on another thread.",
            isInternal: true),
        Key<int>("group.share.assignment.interval.ms", Int, "1000", Medium, ClusterWide,
            "The pause between two assignments of a share group.",
            AtLeast(0)),
        Key<int>("group.share.min.assignment.interval.ms", Int, "0", Medium, Fixed,
            "The shortest such pause that a group may set.",
            AtLeast(0)),
        Key<int>("group.share.max.assignment.interval.ms", Int, "15000", Medium, Fixed,
            "The longest such pause that a group may set.",
            AtLeast(0)),
        Key<int>("group.share.heartbeat.interval.ms", Int, "5000", Medium, Fixed,
            "The heartbeat interval given to members of a share group.",
            AtLeast(1)),
        Key<int>("group.share.min.heartbeat.interval.ms", Int, "5000", Medium, Fixed,
            "The shortest heartbeat interval that a group may set.",
            AtLeast(1)),
        Key<int>("group.share.max.heartbeat.interval.ms", Int, "15000", Medium, Fixed,
            "The longest heartbeat interval that a group may set.",
            AtLeast(1)),
        Key<int>("group.share.session.timeout.ms", Int, "45000", Medium, Fixed,
            "After how long without heartbeat a member of a share group is gone.",
            AtLeast(1)),
        Key<int>("group.share.min.session.timeout.ms", Int, "45000", Medium, Fixed,
            "The shortest session timeout that a group may set.",
            AtLeast(1)),
        Key<int>("group.share.max.session.timeout.ms", Int, "60000", Medium, Fixed,
            "The longest session timeout that a group may set.",
            AtLeast(1)),
        Key<int>("group.share.delivery.count.limit", Int, "5", Medium, Fixed,
            "How often a record is tried before it counts as undeliverable.",
            Between(2, 10)),
        Key<int>("group.share.min.delivery.count.limit", Int, "2", Medium, Fixed,
            "The smallest such limit that a group may set.",
            Between(2, 5)),
        Key<int>("group.share.max.delivery.count.limit", Int, "10", Medium, Fixed,
            "The largest such limit that a group may set.",
            Between(5, 25)),
        Key<int>("group.share.record.lock.duration.ms", Int, "30000", Medium, Fixed,
            "How long a delivered record is reserved for its consumer.",
            Between(1000, 3600000)),
        Key<int>("group.share.min.record.lock.duration.ms", Int, "15000", Medium, Fixed,
            "The shortest such time that a group may set.",
            Between(1000, 30000)),
        Key<int>("group.share.max.record.lock.duration.ms", Int, "60000", Medium, Fixed,
            "The longest such time that a group may set.",
            Between(30000, 3600000)),
        Key<int>("group.share.partition.max.record.locks", Int, "2000", Medium, Fixed,
            "How many records of a partition may be reserved at once.",
            Between(100, 10000)),
        Key<int>("group.share.min.partition.max.record.locks", Int, "100", Medium, Fixed,
            "The smallest such number that a group may set.",
            Between(100, 2000)),
        Key<int>("group.share.max.partition.max.record.locks", Int, "4000", Medium, Fixed,
            "The largest such number that a group may set.",
            Between(2000, 10000)),
    ];

    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("group.share.assignors", Names, "simple", Medium, Fixed,
            "Assignors of share groups. Barnabas loads no Java plug-ins, and always uses simple.",
            Set(emptyAllowed: false)),
        Row(
            "group.share.persister.class.name",
            Text,
            "org.apache.kafka.server.share.persister.DefaultStatePersister",
            Medium,
            Fixed,
            "A Java class that keeps share state. Barnabas loads no Java plug-ins.",
            isInternal: true),
        Row(
            "group.share.dlq.manager.class.name",
            Text,
            "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager",
            Medium,
            Fixed,
            "A Java class that handles undeliverable records. Barnabas loads no Java plug-ins.",
            isInternal: true),
    ];
}
