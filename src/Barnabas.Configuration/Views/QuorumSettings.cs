using System.Globalization;

namespace Barnabas.Configuration;

/// <summary>The metadata quorum, its log, and the sessions of brokers.</summary>
public sealed partial record QuorumSettings
{
    public required TimeSpan ElectionTimeout { get; init; }

    public required TimeSpan FetchTimeout { get; init; }

    /// <summary>A node whose process has ended is replaced without waiting for timeouts.</summary>
    public bool DeathDetectionEnabled { get; init; }

    /// <summary>The shortest time after which a silent node is replaced; zero leaves it to Kafka's timeouts.</summary>
    public TimeSpan SilenceTimeout { get; init; }

    /// <summary>The ids of voters for which a voter with a new disk does not wait.</summary>
    public IReadOnlyList<int> AbsentVoters { get; init; } = [];

    public required TimeSpan ElectionBackoffMax { get; init; }

    public required TimeSpan RequestTimeout { get; init; }

    public required TimeSpan RetryBackoff { get; init; }

    /// <summary>Whether a controller that does not vote asks to.</summary>
    public required bool JoinsVoters { get; init; }

    /// <summary>In bytes, of one answer.</summary>
    public required int FetchBytesMax { get; init; }

    /// <summary>In bytes, of one answer.</summary>
    public required int FetchSnapshotBytesMax { get; init; }

    public required TimeSpan SegmentAgeMax { get; init; }

    /// <summary>In bytes, log and snapshots together; -1 for any.</summary>
    public required long RetentionBytes { get; init; }

    /// <summary>Null: any age.</summary>
    public required TimeSpan? RetentionAge { get; init; }

    /// <summary>In bytes.</summary>
    public required int SegmentBytesMax { get; init; }

    /// <summary>In bytes of records since the last snapshot.</summary>
    public required long SnapshotAfterBytes { get; init; }

    /// <summary>Null means that only the bytes count.</summary>
    public required TimeSpan? SnapshotAfter { get; init; }

    /// <summary>Null means that no NoOp records are appended.</summary>
    public required TimeSpan? IdleRecordInterval { get; init; }

    public required TimeSpan BrokerHeartbeatInterval { get; init; }

    public required TimeSpan BrokerSessionTimeout { get; init; }

    /// <summary>Whether a broker that stops first lets the controller move its leaderships.</summary>
    public required bool HasControlledShutdown { get; init; }

    /// <summary>How long a broker that the controller turns away tries again.</summary>
    public TimeSpan RegistrationTimeout { get; init; }

    /// <summary>Null means that leadership stays where it is.</summary>
    public required TimeSpan? LeaderImbalanceCheckInterval { get; init; }

    public required TimeSpan UncleanElectionCheckInterval { get; init; }

    public static QuorumSettings From(ConfigValues values) => new()
    {
        ElectionTimeout = Durations.OfMilliseconds(QuorumKeys.ControllerQuorumElectionTimeoutMs.In(values)),
        FetchTimeout = Durations.OfMilliseconds(QuorumKeys.ControllerQuorumFetchTimeoutMs.In(values)),
        DeathDetectionEnabled = BarnabasKeys.DeathDetectionEnable.In(values),
        SilenceTimeout = BarnabasKeys.DeathDetectionEnable.In(values)
            ? Durations.OfMilliseconds(BarnabasKeys.SilenceTimeoutMs.In(values))
            : TimeSpan.Zero,
        AbsentVoters =
            [.. BarnabasKeys.AbsentVoters.In(values).Select(static id => int.Parse(id, CultureInfo.InvariantCulture))],
        ElectionBackoffMax = Durations.OfMilliseconds(QuorumKeys.ControllerQuorumElectionBackoffMaxMs.In(values)),
        RequestTimeout = Durations.OfMilliseconds(QuorumKeys.ControllerQuorumRequestTimeoutMs.In(values)),
        RetryBackoff = Durations.OfMilliseconds(QuorumKeys.ControllerQuorumRetryBackoffMs.In(values)),
        JoinsVoters = QuorumKeys.ControllerQuorumAutoJoinEnable.In(values),
        FetchBytesMax = QuorumKeys.ControllerQuorumFetchMaxBytes.In(values),
        FetchSnapshotBytesMax = QuorumKeys.ControllerQuorumFetchSnapshotMaxBytes.In(values),
        SegmentAgeMax = Durations.OfMilliseconds(QuorumKeys.MetadataLogSegmentMs.In(values)),
        RetentionBytes = QuorumKeys.MetadataMaxRetentionBytes.In(values),
        RetentionAge = QuorumKeys.MetadataMaxRetentionMs.In(values) is var age and >= 0
            ? Durations.OfMilliseconds(age)
            : null,
        SegmentBytesMax = QuorumKeys.MetadataLogSegmentBytes.In(values),
        SnapshotAfterBytes = QuorumKeys.MetadataLogMaxRecordBytesBetweenSnapshots.In(values),
        SnapshotAfter = UnlessZero(QuorumKeys.MetadataLogMaxSnapshotIntervalMs.In(values)),
        IdleRecordInterval = UnlessZero(QuorumKeys.MetadataMaxIdleIntervalMs.In(values)),
        BrokerHeartbeatInterval = Durations.OfMilliseconds(QuorumKeys.BrokerHeartbeatIntervalMs.In(values)),
        BrokerSessionTimeout = Durations.OfMilliseconds(QuorumKeys.BrokerSessionTimeoutMs.In(values)),
        HasControlledShutdown = NodeKeys.ControlledShutdownEnable.In(values),
        RegistrationTimeout = Durations.OfMilliseconds(QuorumKeys.InitialBrokerRegistrationTimeoutMs.In(values)),
        LeaderImbalanceCheckInterval = QuorumKeys.AutoLeaderRebalanceEnable.In(values)
            ? Durations.OfSeconds(QuorumKeys.LeaderImbalanceCheckIntervalSeconds.In(values))
            : null,
        UncleanElectionCheckInterval = Durations.OfMilliseconds(QuorumKeys.UncleanLeaderElectionIntervalMs.In(values)),
    };

    private static TimeSpan? UnlessZero(long milliseconds) =>
        milliseconds == 0 ? null : Durations.OfMilliseconds(milliseconds);
}
