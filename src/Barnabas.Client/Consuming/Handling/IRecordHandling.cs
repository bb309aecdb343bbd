using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Handles records concurrently with polls. It determines which records are processed, and must complete those in
/// progress before a partition is revoked.
/// </summary>
internal interface IRecordHandling
{
    /// <summary>Handles the records of a poll. Called under the consumer's lock.</summary>
    void Add(ReadOnlySpan<ConsumeResult> records);

    /// <summary>
    /// Call after a seek or a truncation, under the consumer's lock. Records that were added before count as processed;
    /// of those, no further ones are started.
    /// </summary>
    void Restart(TopicPartition partition);

    /// <summary>
    /// The offset of the first unprocessed record of a partition; null if all returned records are processed.
    /// </summary>
    long? FirstUnfinished(TopicPartition partition);

    /// <summary>The offset up to which the records of a partition are processed; null if there were none.</summary>
    long? Processed(TopicPartition partition);

    /// <summary>
    /// Call when the application commits a record. Returns the offset to commit, which does not pass a record that is
    /// unprocessed; null for nothing, because the position was changed after the record was polled.
    /// </summary>
    /// <exception cref="KafkaException">The partition was lost.</exception>
    long? Commit(TopicPartition partition, long offset);

    /// <summary>
    /// Starts no further records of these partitions and waits for those in progress. Does not wait if the partitions
    /// are <paramref name="lost"/>.
    /// </summary>
    ValueTask RevokeAsync(
        IReadOnlyCollection<TopicPartition> partitions, bool lost, CancellationToken cancellation);

    /// <summary>
    /// Call when these partitions are no longer assigned. Their unprocessed records are those of the next owner.
    /// </summary>
    void Forget(IReadOnlyCollection<TopicPartition> partitions);
}
