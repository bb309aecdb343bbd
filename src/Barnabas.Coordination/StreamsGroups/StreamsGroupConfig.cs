namespace Barnabas.Coordination;

/// <summary>The dynamic configuration of a streams group; its keys begin with <c>streams.</c></summary>
public sealed record StreamsGroupConfig : EpochGroupConfig
{
    public static new StreamsGroupConfig Default { get; } = new();

    /// <summary><c>initial.rebalance.delay.ms</c>: how long an empty group waits for more members.</summary>
    public int InitialRebalanceDelayMs { get; init; } = 3_000;

    /// <summary><c>num.standby.replicas</c>: the number of standby tasks for each stateful task.</summary>
    public int StandbyReplicas { get; init; }

    /// <summary><c>num.warmup.replicas</c>: the most warm-up tasks at a time; with 0, tasks move at once.</summary>
    public int WarmupReplicas { get; init; }

    /// <summary><c>rack.aware.assignment.tags</c>: members that lack one of these client tags are notified.</summary>
    public IReadOnlyList<string> RackAwareTags { get; init; } = [];

    /// <summary><c>task.offset.interval.ms</c>: how often members report the offsets of their state.</summary>
    public int TaskOffsetIntervalMs { get; init; } = 60_000;

    /// <summary><c>acceptable.recovery.lag</c>: with this lag, a warm-up task has caught up.</summary>
    public long AcceptableRecoveryLag { get; init; } = 10_000;
}
