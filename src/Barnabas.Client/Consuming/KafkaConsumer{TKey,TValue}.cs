using System.Runtime.CompilerServices;

namespace Barnabas.Client;

/// <summary>A Kafka consumer that deserializes keys and values.</summary>
/// <typeparam name="TKey">The type of the record key; <see cref="Null"/> to ignore keys.</typeparam>
/// <typeparam name="TValue">The type of the record value.</typeparam>
/// <inheritdoc cref="KafkaConsumerBase" path="/remarks"/>
public sealed class KafkaConsumer<TKey, TValue> : KafkaConsumerBase, IKafkaConsumer<TKey, TValue>
{
    private readonly RecordDeserializer<TKey, TValue> _deserializer;

    /// <summary>Creates a consumer. It connects after <c>Assign</c> or <c>Subscribe</c>.</summary>
    /// <param name="options">The options of the consumer.</param>
    /// <param name="keys">The key deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <exception cref="ClientOptionException">An option is out of range or contradicts another.</exception>
    /// <exception cref="NotSupportedException"><see cref="Serdes"/> has no deserializer for a type.</exception>
    public KafkaConsumer(
        ConsumerOptions options, IDeserializer<TKey>? keys = null, IDeserializer<TValue>? values = null)
        : base(options) =>
        _deserializer = new RecordDeserializer<TKey, TValue>(keys, values);

    /// <summary>
    /// Returns the next records, at most <see cref="ConsumerOptions.PollRecordsMax"/>; an empty list if none arrived in
    /// time. All records that earlier polls returned count as processed from now on and may be committed.
    /// </summary>
    /// <param name="wait">
    /// How long to wait for the first record; zero returns only records that were already fetched.
    /// </param>
    /// <param name="cancellation">Stops waiting. No record is lost: the next poll returns what was fetched.</param>
    /// <exception cref="RecordDeserializationException">
    /// The next record cannot be deserialized. The previous poll returned all records before it.
    /// </exception>
    /// <exception cref="KafkaException">See <see cref="KafkaConsumer.PollAsync"/>.</exception>
    public async ValueTask<IReadOnlyList<ConsumeResult<TKey, TValue>>> PollAsync(
        TimeSpan wait, CancellationToken cancellation = default)
    {
        IReadOnlyList<ConsumeResult> records = await Session
            .PollAsync(wait, Session.Options.PollRecordsMax, cancellation).ConfigureAwait(false);
        List<ConsumeResult<TKey, TValue>> results = new(records.Count);
        try
        {
            foreach (ConsumeResult record in records)
            {
                results.Add(await _deserializer.DeserializeAsync(record, cancellation).ConfigureAwait(false));
            }
        }
        catch (RecordDeserializationException)
        {
            Session.Unread(records, results.Count, areFinished: false);
            if (results.Count == 0)
            {
                throw;
            }
        }
        catch (OperationCanceledException)
        {
            Session.Unread(records, 0);
            throw;
        }

        return results;
    }

    /// <summary>
    /// Returns all records as they arrive; the sequence does not end. A record counts as processed when the next one is
    /// requested. If the loop ends with a break or an exception, its last record is returned again by the next poll or
    /// loop.
    /// </summary>
    /// <param name="cancellation">Ends the sequence with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="RecordDeserializationException">
    /// The next record cannot be deserialized. To skip it, seek to the offset after it and start the loop again.
    /// </exception>
    public async IAsyncEnumerable<ConsumeResult<TKey, TValue>> ConsumeAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        while (true)
        {
            ConsumeResult record = await Session.NextAsync(cancellation).ConfigureAwait(false);
            bool isFinished = false;
            try
            {
                yield return await _deserializer.DeserializeAsync(record, cancellation).ConfigureAwait(false);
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
    public Task CommitAsync(ConsumeResult<TKey, TValue> record, CancellationToken cancellation = default) =>
        CommitAsync(record.Partition, record.Offset, record.Raw.LeaderEpoch, cancellation);

    /// <summary>
    /// Marks this record and all earlier ones of its partition as processed, for the next commit. See
    /// <see cref="KafkaConsumerBase.StoreOffset"/>.
    /// </summary>
    public void StoreOffset(ConsumeResult<TKey, TValue> record) => Store(record.Raw);

    /// <summary>
    /// Returns all records in batches, one for each poll; the sequence does not end. A batch counts as processed when
    /// the next one is requested. If the loop ends with a break or an exception, the whole batch is returned again.
    /// </summary>
    /// <param name="cancellation">Ends the sequence with an <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<IReadOnlyList<ConsumeResult<TKey, TValue>>> ConsumeBatchesAsync(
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
    /// unhandled records are returned again. The next call of this method leaves out those that were handled between
    /// them, up to the number of records at work, unless the position was changed.
    /// </param>
    /// <param name="parallelism">The maximum number of records handled concurrently, at least 1.</param>
    /// <param name="cancellation">
    /// Stops handling. The method throws an <see cref="OperationCanceledException"/> after all running handlers have
    /// returned.
    /// </param>
    public async Task ForEachAsync(
        Func<ConsumeResult<TKey, TValue>, CancellationToken, ValueTask> handle,
        int parallelism,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(handle);
        using ParallelHandling<ConsumeResult<TKey, TValue>> handling = new(
            Session, (record, token) => _deserializer.DeserializeAsync(record, token), handle, parallelism);
        await handling.RunAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Like the other overload, but continues after a record that cannot be deserialized.</summary>
    /// <param name="handle">Handles one record; see the other overload.</param>
    /// <param name="unreadable">
    /// Handles a record that cannot be deserialized, in the same order. When it returns, the record counts as handled.
    /// If it throws, that has the same effect as with <paramref name="handle"/>.
    /// </param>
    /// <param name="parallelism">The maximum number of records handled concurrently, at least 1.</param>
    /// <param name="cancellation">Stops handling; see the other overload.</param>
    public async Task ForEachAsync(
        Func<ConsumeResult<TKey, TValue>, CancellationToken, ValueTask> handle,
        Func<RecordDeserializationException, CancellationToken, ValueTask> unreadable,
        int parallelism,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(handle);
        ArgumentNullException.ThrowIfNull(unreadable);
        using ParallelHandling<ConsumeResult> handling = new(
            Session, static (record, _) => new ValueTask<ConsumeResult>(record), HandleAsync, parallelism);
        await handling.RunAsync(cancellation).ConfigureAwait(false);

        async ValueTask HandleAsync(ConsumeResult record, CancellationToken token)
        {
            ConsumeResult<TKey, TValue> read;
            try
            {
                read = await _deserializer.DeserializeAsync(record, token).ConfigureAwait(false);
            }
            catch (RecordDeserializationException error)
            {
                await unreadable(error, token).ConfigureAwait(false);
                return;
            }

            await handle(read, token).ConfigureAwait(false);
        }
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
        Func<IReadOnlyList<ConsumeResult<TKey, TValue>>, CancellationToken, Task> work,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        ArgumentNullException.ThrowIfNull(work);
        return ExactlyOnce.RunAsync(Session, producer, token => PollAsync(PollWait, token), work, cancellation);
    }
}
