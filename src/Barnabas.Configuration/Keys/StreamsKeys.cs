using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Streams groups (KIP-1071): what holds for all of them, and the limits of what each may set.</summary>
public static class StreamsKeys
{
    public static readonly ConfigKey<IReadOnlyList<string>> Assignors =
        Key<IReadOnlyList<string>>("group.streams.assignors", Names, "sticky", Medium, Fixed,
            "Assignors of streams groups.",
            Set(emptyAllowed: false));

    public static readonly ConfigKey<int> MaxSize =
        Key<int>("group.streams.max.size", Int, "2147483647", Medium, Fixed,
            "How many members a streams group may have.",
            AtLeast(1));

    public static readonly ConfigKey<int> NumWarmupReplicas =
        Key<int>("group.streams.num.warmup.replicas", Int, "2", Medium, Fixed,
            "How many tasks may restore their state before they move. Unless it is set, tasks move at once.",
            AtLeast(0),
            isInternal: true);

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        Assignors,
        MaxSize,
        NumWarmupReplicas,
        Key<int>("group.streams.max.warmup.replicas", Int, "20", Medium, Fixed,
            "The most warm-up tasks that a group may set.",
            AtLeast(0),
            isInternal: true),
        Key<bool>("group.streams.assignor.offload.enable", Bool, "true", Medium, ClusterWide,
            "Whether assignments of streams groups are computed on another thread.",
            isInternal: true),
        Key<int>("group.streams.assignment.interval.ms", Int, "1000", Medium, ClusterWide,
            "The pause between two assignments of a streams group.",
            AtLeast(0)),
        Key<int>("group.streams.min.assignment.interval.ms", Int, "0", Medium, Fixed,
            "The shortest such pause that a group may set.",
            AtLeast(0)),
        Key<int>("group.streams.max.assignment.interval.ms", Int, "15000", Medium, Fixed,
            "The longest such pause that a group may set.",
            AtLeast(0)),
        Key<int>("group.streams.heartbeat.interval.ms", Int, "5000", Medium, Fixed,
            "The heartbeat interval given to members of a streams group.",
            AtLeast(1)),
        Key<int>("group.streams.min.heartbeat.interval.ms", Int, "5000", Medium, Fixed,
            "The shortest heartbeat interval that a group may set.",
            AtLeast(1)),
        Key<int>("group.streams.max.heartbeat.interval.ms", Int, "15000", Medium, Fixed,
            "The longest heartbeat interval that a group may set.",
            AtLeast(1)),
        Key<int>("group.streams.session.timeout.ms", Int, "45000", Medium, Fixed,
            "After how long without heartbeat a member of a streams group is gone.",
            AtLeast(1)),
        Key<int>("group.streams.min.session.timeout.ms", Int, "45000", Medium, Fixed,
            "The shortest session timeout that a group may set.",
            AtLeast(1)),
        Key<int>("group.streams.max.session.timeout.ms", Int, "60000", Medium, Fixed,
            "The longest session timeout that a group may set.",
            AtLeast(1)),
        Key<int>("group.streams.initial.rebalance.delay.ms", Int, "3000", Medium, Fixed,
            "How long an empty streams group waits for more members.",
            AtLeast(0)),
        Key<int>("group.streams.num.standby.replicas", Int, "0", Medium, Fixed,
            "How many standby copies each task gets.",
            AtLeast(0)),
        Key<int>("group.streams.max.standby.replicas", Int, "2", Medium, Fixed,
            "The most standby copies that a group may set.",
            AtLeast(0)),
        Key<long>("group.streams.acceptable.recovery.lag", Long, "10000", Medium, Fixed,
            "How far behind a copy may be and still count as caught up.",
            AtLeast(0),
            isInternal: true),
        Key<int>("group.streams.task.offset.interval.ms", Int, "60000", Medium, Fixed,
            "How often members report the progress of their tasks.",
            AtLeast(1),
            isInternal: true),
        Key<int>("group.streams.min.task.offset.interval.ms", Int, "15000", Medium, Fixed,
            "The shortest such interval that a group may set.",
            AtLeast(1),
            isInternal: true),
        Key<IReadOnlyList<string>>("group.streams.rack.aware.assignment.tags", Names, "", Low, Fixed,
            "Client tags that members are warned about lacking. They do not affect the assignment.",
            Set(emptyAllowed: true)),
    ];

    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("group.streams.topology.description.plugin.class", Class, null, Medium, Fixed,
            "A Java class that receives topology descriptions. Barnabas loads no Java plug-ins."),
    ];
}
