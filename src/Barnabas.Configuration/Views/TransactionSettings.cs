namespace Barnabas.Configuration;

/// <summary>Transactions and the topic of their state.</summary>
public sealed partial record TransactionSettings
{
    /// <summary>The longest transaction timeout that a producer may request.</summary>
    public required TimeSpan TimeoutMax { get; init; }

    /// <summary>Producers may use two-phase commit, whose transactions never time out.</summary>
    public required bool AllowsTwoPhaseCommit { get; init; }

    public required TimeSpan IdExpiration { get; init; }

    public required TimeSpan IdExpirationCheckInterval { get; init; }

    /// <summary>How long a request waits for the producer's previous transaction to complete.</summary>
    public TimeSpan CompletionTimeout { get; init; }

    /// <summary>In bytes per read while state is loaded.</summary>
    public required int LoadBufferBytes { get; init; }

    public required int TopicPartitionCount { get; init; }

    public required short TopicReplicationFactor { get; init; }

    public required int TopicInSyncReplicasMin { get; init; }

    /// <summary>In bytes.</summary>
    public required int TopicSegmentBytes { get; init; }

    public static TransactionSettings From(ConfigValues values) => new()
    {
        TimeoutMax = Durations.OfMilliseconds(TransactionKeys.MaxTimeoutMs.In(values)),
        AllowsTwoPhaseCommit = TransactionKeys.TwoPhaseCommitEnable.In(values),
        IdExpiration = Durations.OfMilliseconds(TransactionKeys.IdExpirationMs.In(values)),
        IdExpirationCheckInterval = Durations.OfMilliseconds(TransactionKeys.RemoveExpiredIntervalMs.In(values)),
        CompletionTimeout = Durations.OfMilliseconds(TransactionKeys.AddPartitionsRetryBackoffMaxMs.In(values)),
        LoadBufferBytes = TransactionKeys.StateLogLoadBufferSize.In(values),
        TopicPartitionCount = TransactionKeys.StateLogNumPartitions.In(values),
        TopicReplicationFactor = TransactionKeys.StateLogReplicationFactor.In(values),
        TopicInSyncReplicasMin = TransactionKeys.StateLogMinIsr.In(values),
        TopicSegmentBytes = TransactionKeys.StateLogSegmentBytes.In(values),
    };
}
