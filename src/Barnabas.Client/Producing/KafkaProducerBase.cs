using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The common part of <see cref="KafkaProducer"/> and <see cref="KafkaProducer{TKey, TValue}"/>: flushing, transactions
/// and closing.
/// </summary>
/// <remarks>
/// <para>Records are collected in one batch per partition. With idempotence, which is the default, each record is
/// written exactly once and in order, despite retries, reconnects and leader changes. Thread-safe. Use one producer for
/// all topics and keep it for the lifetime of the process.</para>
/// <para>Errors: <see cref="KafkaException.MayHaveBeenWritten"/> tells whether a record that failed may be in the log
/// or is certainly not. Records of one partition are acknowledged in the order in which they were sent.</para>
/// <para>Memory: unacknowledged records take at most <see cref="ProducerOptions.BufferBytesMax"/>. When the buffer is
/// full, producing waits, which limits producers to the rate of the cluster.</para>
/// <para>Transactions (<see cref="ProducerOptions.TransactionalId"/>): call <see cref="InitTransactionsAsync"/> once.
/// For each transaction call <see cref="BeginTransaction"/>, send records and offsets, and call
/// <see cref="CommitTransactionAsync"/> or <see cref="AbortTransactionAsync"/>. <see cref="RunTransactionAsync"/> does
/// all of this. After a <see cref="KafkaException"/> abort the transaction and begin a new one; if
/// <see cref="KafkaException.IsFatal"/> is true, dispose the producer instead. A commit waits for all records and fails
/// if one of them was not delivered, or was cancelled before it was in the buffer, so they need not be awaited.</para>
/// </remarks>
public abstract class KafkaProducerBase : IAsyncDisposable, IDisposable
{
    private readonly bool _isShared;

    private protected KafkaProducerBase(ProducerSession session, bool isShared)
    {
        Session = session;
        _isShared = isShared;
    }

    private protected ProducerSession Session { get; }

    private protected static ProducerSession SessionOf(KafkaProducerBase shared)
    {
        ArgumentNullException.ThrowIfNull(shared);
        return shared.Session;
    }

    /// <summary>
    /// Sends all buffered records without waiting for <see cref="ProducerOptions.Linger"/>. The task completes when
    /// every record that was sent before this call has been delivered or has failed. Does not throw for failed records;
    /// they report their errors themselves.
    /// </summary>
    /// <param name="cancellation">Stops waiting; the records are still sent.</param>
    public Task FlushAsync(CancellationToken cancellation = default) => Session.FlushAsync(cancellation);

    /// <summary>Returns a topic with its partitions; requests metadata if the topic is not known yet.</summary>
    /// <param name="topic">
    /// The topic name. The topic is created if the cluster has <c>auto.create.topics.enable</c>.
    /// </param>
    /// <param name="cancellation">Stops waiting.</param>
    /// <exception cref="KafkaException">
    /// The topic did not appear within <see cref="ProducerOptions.BlockMax"/>.
    /// </exception>
    public ValueTask<TopicInfo> TopicAsync(string topic, CancellationToken cancellation = default) =>
        Session.TopicAsync(topic, cancellation);

    /// <summary>
    /// Initializes the transactional producer: fences older producers with the same transactional id and completes
    /// their open transactions. Call it before the first transaction; further calls do nothing.
    /// </summary>
    /// <exception cref="KafkaException">
    /// The client is not authorized, or the coordinator did not answer within <see cref="ProducerOptions.BlockMax"/>;
    /// in the latter case the call may be repeated.
    /// </exception>
    /// <exception cref="InvalidOperationException"><see cref="ProducerOptions.TransactionalId"/> is null.</exception>
    public Task InitTransactionsAsync(CancellationToken cancellation = default) =>
        Session.InitTransactionsAsync(cancellation);

    /// <summary>Begins a transaction. All records and offsets sent from now on belong to it.</summary>
    /// <exception cref="InvalidOperationException">
    /// A transaction is already open, <see cref="InitTransactionsAsync"/> has not been called, or the last call of
    /// <see cref="CommitTransactionAsync"/> ended without an outcome and must be repeated.
    /// </exception>
    public void BeginTransaction() => Session.BeginTransaction();

    /// <summary>
    /// Adds consumer group offsets to the transaction. They are committed if and only if the transaction is.
    /// </summary>
    /// <param name="offsets">For each partition the offset of the next record to consume.</param>
    /// <param name="group">The <see cref="KafkaConsumerBase.GroupMetadata"/> of the consumer.</param>
    /// <param name="cancellation">
    /// Stops waiting. The transaction must then be aborted, because it is unknown whether the offsets were added.
    /// </param>
    public Task SendOffsetsToTransactionAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        ConsumerGroupMetadata group,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        ArgumentNullException.ThrowIfNull(group);
        return Session.SendOffsetsAsync(offsets, group, null, cancellation);
    }

    /// <summary>
    /// Like the public method, for a member of a classic group with cooperative rebalances: it owns its partitions
    /// until it releases them. The offsets are therefore accepted even if the group has begun a generation that the
    /// member does not know yet.
    /// </summary>
    /// <param name="offsets">For each partition the offset of the next record to consume.</param>
    /// <param name="group">Returns the current <see cref="KafkaConsumerBase.GroupMetadata"/>.</param>
    /// <param name="cancellation">Stops waiting.</param>
    internal Task SendOffsetsToTransactionAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        Func<ConsumerGroupMetadata> group,
        CancellationToken cancellation) => Session.SendOffsetsAsync(offsets, group(), group, cancellation);

    /// <summary>Flushes all records and commits the transaction.</summary>
    /// <param name="cancellation">Stops waiting, but not the operation: repeat the call to learn its outcome.</param>
    /// <exception cref="KafkaException">
    /// Nothing was committed, and the transaction must be aborted. With <see cref="ErrorCode.RequestTimedOut"/> the
    /// outcome is not known yet: repeat the call. With <see cref="KafkaException.IsFatal"/> it may stay unknown.
    /// </exception>
    public Task CommitTransactionAsync(CancellationToken cancellation = default) =>
        Session.EndTransactionAsync(commit: true, cancellation);

    /// <summary>Aborts the transaction. Records that have not been sent yet are discarded.</summary>
    /// <inheritdoc cref="CommitTransactionAsync" path="/param"/>
    public Task AbortTransactionAsync(CancellationToken cancellation = default) =>
        Session.EndTransactionAsync(commit: false, cancellation);

    /// <summary>
    /// Runs one transaction: initializes the producer on the first call, begins a transaction, calls
    /// <paramref name="body"/> and commits. If anything throws, the transaction is aborted and the exception is
    /// rethrown. If the abort fails too, the next call repeats it first.
    /// </summary>
    /// <param name="body">
    /// Sends the records of the transaction, through this producer or others that share its connections.
    /// </param>
    /// <param name="cancellation">
    /// Aborts the transaction, unless the commit has already begun. It is the only limit of the wait for a commit whose
    /// coordinator does not answer.
    /// </param>
    /// <exception cref="KafkaException">
    /// A request failed. <see cref="ErrorCode.RequestTimedOut"/> after a cancellation: it is not known whether the
    /// transaction was committed; <see cref="CommitTransactionAsync"/> reports the outcome.
    /// </exception>
    public async Task RunTransactionAsync(
        Func<CancellationToken, Task> body, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(body);
        await InitTransactionsAsync(cancellation).ConfigureAwait(false);
        await Session.CompleteAbortAsync(cancellation).ConfigureAwait(false);
        BeginTransaction();
        try
        {
            await body(cancellation).ConfigureAwait(false);
            await CommitToCompletionAsync(cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not KafkaException { IsFatal: true })
        {
            await Session.AbortIfPossibleAsync(CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Delivers all records and closes the producer. That takes at most <see cref="ProducerOptions.DeliveryTimeout"/>,
    /// and <see cref="ProducerOptions.BlockMax"/> for records that still wait for metadata or buffer memory. An open
    /// transaction is aborted. A producer that shares the connections of another one only flushes.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await (_isShared ? FlushAsync() : Session.Close.RunForDisposalAsync()).ConfigureAwait(false);
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Like <see cref="DisposeAsync"/>, but blocks the thread. For callers that cannot await; <c>await using</c> is
    /// better.
    /// </summary>
    public void Dispose()
    {
        BlockingDisposal.Of(this);
        GC.SuppressFinalize(this);
    }

    /// <summary>Like <see cref="DisposeAsync"/>, but can be cancelled.</summary>
    /// <param name="cancellation">
    /// Stops delivering: records that have not been acknowledged fail, which is reported like any failed delivery, and
    /// the producer is closed. Also if another call has begun to close it.
    /// </param>
    public Task CloseAsync(CancellationToken cancellation = default) =>
        _isShared ? Session.FlushAsync(cancellation) : Session.Close.RunAsync(cancellation);

    /// <inheritdoc cref="CloseOnce.DisposalLimit"/>
    internal void LimitDisposal(Func<CancellationToken> limit) => Session.Close.DisposalLimit = limit;

    // A commit that outlasts its call may still succeed. A caller that took it for failed would do everything twice.
    private async Task CommitToCompletionAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await CommitTransactionAsync(CancellationToken.None).ConfigureAwait(false);
                return;
            }
            catch (KafkaException error) when (
                error.ErrorCode == ErrorCode.RequestTimedOut && !cancellation.IsCancellationRequested)
            {
                // The next call waits for the same commit.
            }
        }
    }

    private protected static Records.RecordHeader[] Encode(IReadOnlyList<RecordHeader>? headers, out int bytes)
    {
        bytes = 0;
        if (headers is not { Count: > 0 })
        {
            return [];
        }

        Records.RecordHeader[] encoded = new Records.RecordHeader[headers.Count];
        for (int i = 0; i < encoded.Length; i++)
        {
            encoded[i] = new Records.RecordHeader(headers[i].Key, headers[i].Value);
            // Each header has two length fields of at most five bytes.
            bytes += 10 + encoded[i].Key.Length + (encoded[i].Value?.Length ?? 0);
        }

        return encoded;
    }

    private protected long Timestamp(long? given)
    {
        if (given is { } timestamp)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(timestamp, nameof(ProducerRecord.TimestampMs));
        }

        return given ?? Session.Options.Time.UnixMilliseconds;
    }
}
