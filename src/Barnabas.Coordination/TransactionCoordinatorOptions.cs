using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// The options of the transaction coordinator, with the names of their keys in <c>server.properties</c>.
/// </summary>
public sealed partial record TransactionCoordinatorOptions
{
    /// <summary>
    /// <c>transaction.state.log.num.partitions</c>, default 50. Determines the partition of each transactional id, so
    /// it must be the actual number of partitions of <c>__transaction_state</c>.
    /// </summary>
    public int StateTopicPartitions { get; init; } = 50;

    /// <summary>
    /// <c>transaction.max.timeout.ms</c>, default 15 minutes. Above it, requests fail with INVALID_TRANSACTION_TIMEOUT.
    /// </summary>
    public TimeSpan TimeoutMax { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>
    /// <c>transaction.two.phase.commit.enable</c>, default false: whether producers can have transactions without a
    /// timeout (KIP-939). Otherwise they get TRANSACTIONAL_ID_AUTHORIZATION_FAILED.
    /// </summary>
    public bool AllowsTwoPhaseCommit { get; init; }

    /// <summary><c>transactional.id.expiration.ms</c>, default 7 days.</summary>
    public TimeSpan IdExpiration { get; init; } = TimeSpan.FromDays(7);

    /// <summary><c>transaction.remove.expired.transaction.cleanup.interval.ms</c>, default 1 hour.</summary>
    public TimeSpan IdExpirationCheckInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// <c>add.partitions.to.txn.retry.backoff.max.ms</c>, default 100: how long a request waits for the markers of the
    /// previous transaction. Then it fails with CONCURRENT_TRANSACTIONS, and the client retries.
    /// </summary>
    public TimeSpan CompletionTimeout { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// <c>request.timeout.ms</c>, default 30 seconds: how long a response waits for the replication of its record. Then
    /// it fails with COORDINATOR_NOT_AVAILABLE, although the record may be committed later.
    /// </summary>
    public TimeSpan CommitTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// <c>transaction.state.log.load.buffer.size</c>, default 5 MiB: how much of the log is read at once when a
    /// partition is loaded. The buffer is larger if a single batch is.
    /// </summary>
    public int LoadBufferBytesMax { get; init; } = 5 * 1024 * 1024;

    /// <summary>For records that other brokers have written.</summary>
    public CompressionCodecs Codecs { get; init; } = new();
}
