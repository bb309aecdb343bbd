using System.Runtime.CompilerServices;

namespace Barnabas.Client;

/// <summary>A Kafka consumer that returns keys and values as bytes.</summary>
/// <inheritdoc cref="KafkaConsumerBase" path="/remarks"/>
public sealed class KafkaConsumer : KafkaConsumerBase
{
    /// <summary>Creates a consumer. It connects after <c>Assign</c> or <c>Subscribe</c>.</summary>
    /// <exception cref="ClientOptionException">An option is out of range or contradicts another.</exception>
    public KafkaConsumer(ConsumerOptions options)
        : base(options)
    {
    }

    /// <summary>
    /// Returns the next records, at most <see cref="ConsumerOptions.PollRecordsMax"/>; an empty list if none arrived in
    /// time. All records that earlier polls returned count as processed from now on and may be committed.
    /// </summary>
    /// <param name="wait">
    /// How long to wait for the first record; zero returns only records that were already fetched.
    /// </param>
    /// <param name="cancellation">Stops waiting. No record is lost: the next poll returns what was fetched.</param>
    /// <exception cref="KafkaException">
    /// A partition has no valid position and the reset policy is none, a batch is corrupt or too large, or access to a
    /// topic or the group was denied. Unless <see cref="KafkaException.IsFatal"/> is true, polling can continue. A
    /// batch that cannot be read fails each poll until a seek passes it or its partition is paused.
    /// </exception>
    public ValueTask<IReadOnlyList<ConsumeResult>> PollAsync(
        TimeSpan wait, CancellationToken cancellation = default) =>
        Session.PollAsync(wait, Session.Options.PollRecordsMax, cancellation);

    /// <summary>
    /// Returns all records as they arrive; the sequence does not end. A record counts as processed when the next one is
    /// requested. If the loop ends with a break or an exception, its last record is returned again by the next poll or
    /// loop.
    /// </summary>
    /// <param name="cancellation">Ends the sequence with an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ConsumeResult> ConsumeAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        while (true)
        {
            ConsumeResult record = await Session.NextAsync(cancellation).ConfigureAwait(false);
            bool isFinished = false;
            try
            {
                yield return record;
                isFinished = true;
            }
            finally
            {
                if (!isFinished)
                {
                    Session.UnreadNext();
                }
            }
        }
    }

    /// <summary>
    /// Commits the offset after this record, which marks it and all earlier records of its partition as processed. In a
    /// handler of <c>ForEachAsync</c> it marks only this one: while an earlier record is being handled, nothing after
    /// that one is committed.
    /// </summary>
    /// <exception cref="KafkaException">
    /// The commit was rejected, for example because of a rebalance. Continue polling; the records are redelivered.
    /// </exception>
    public Task CommitAsync(ConsumeResult record, CancellationToken cancellation = default) =>
        CommitAsync(record.Partition, record.Offset, record.LeaderEpoch, cancellation);

    /// <summary>
    /// Marks this record and all earlier ones of its partition as processed, for the next commit. See
    /// <see cref="KafkaConsumerBase.StoreOffset"/>.
    /// </summary>
    public void StoreOffset(ConsumeResult record) => Store(record);

    /// <summary>
    /// Returns unprocessed records to the consumer: the next poll returns them again, from index
    /// <paramref name="from"/> on, unless their partition was revoked. The records before that index count as
    /// processed.
    /// </summary>
    public void Unread(IReadOnlyList<ConsumeResult> results, int from)
    {
        ArgumentNullException.ThrowIfNull(results);
        Session.Unread(results, from);
    }

    /// <summary>
    /// Returns all records in batches, one for each poll; the sequence does not end. A batch counts as processed when
    /// the next one is requested. If the loop ends with a break or an exception, the whole batch is returned again.
    /// </summary>
    /// <param name="cancellation">Ends the sequence with an <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<IReadOnlyList<ConsumeResult>> ConsumeBatchesAsync(
        CancellationToken cancellation = default) =>
        PollBatchesAsync(token => PollAsync(PollWait, token), cancellation);

    /// <summary>
    /// Handles records concurrently; records with equal keys one at a time and in order. Only offsets of handled
    /// records are committed, and before a partition is revoked, its records in progress are completed. Runs until it
    /// is cancelled or a handler throws. While a handler takes longer than
    /// <see cref="ConsumerOptions.PollIntervalMax"/>, the consumer leaves its group and raises an event.
    /// </summary>
    /// <param name="handle">
    /// Handles one record. If it throws, the other handlers are cancelled and this method throws the same exception;
    /// unhandled records are returned again.
    /// </param>
    /// <param name="parallelism">The maximum number of records handled concurrently, at least 1.</param>
    /// <param name="cancellation">
    /// Stops handling. The method throws an <see cref="OperationCanceledException"/> after all running handlers have
    /// returned.
    /// </param>
    public async Task ForEachAsync(
        Func<ConsumeResult, CancellationToken, ValueTask> handle,
        int parallelism,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(handle);
        using ParallelHandling<ConsumeResult> handling = new(
            Session, static (record, _) => new ValueTask<ConsumeResult>(record), handle, parallelism);
        await handling.RunAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Consumes, processes and produces with exactly-once semantics: for each poll, one transaction contains the
    /// records that <paramref name="work"/> produces and the offsets of those it received. If it throws, the
    /// transaction is aborted and this method throws the same exception; the next call starts with the same records.
    /// Runs until it is cancelled.
    /// </summary>
    /// <param name="producer">
    /// The producer that <paramref name="work"/> uses. Its <see cref="ProducerOptions.TransactionalId"/> must be
    /// unique.
    /// </param>
    /// <param name="work">Processes the records and produces the results. It need not await each delivery.</param>
    /// <param name="cancellation">Ends processing with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="InvalidOperationException">
    /// <see cref="ConsumerOptions.EnableAutoCommit"/> is true, or <see cref="ConsumerOptions.IsolationLevel"/> is not
    /// <see cref="IsolationLevel.ReadCommitted"/>.
    /// </exception>
    /// <exception cref="KafkaException">
    /// A broker returned an error that cannot be retried. A fatal error means that a newer producer with the same
    /// transactional id has fenced this one, or that the producer cannot continue. After a cancellation,
    /// <see cref="Kernel.ErrorCode.RequestTimedOut"/> means that the last transaction may have been committed: continue
    /// with a new consumer and producer, which start from the committed offsets.
    /// </exception>
    public Task ProcessExactlyOnceAsync(
        KafkaProducerBase producer,
        Func<IReadOnlyList<ConsumeResult>, CancellationToken, Task> work,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        ArgumentNullException.ThrowIfNull(work);
        return ExactlyOnce.RunAsync(Session, producer, token => PollAsync(PollWait, token), work, cancellation);
    }
}
