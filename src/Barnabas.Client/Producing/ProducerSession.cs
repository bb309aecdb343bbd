using System.Diagnostics;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The connections, buffer and transactions that producers can share. Passes records to the sender, queues those that
/// must wait for metadata or buffer memory, and runs transactions. Thread-safe.
/// </summary>
internal sealed class ProducerSession : IAsyncDisposable
{
    /// <summary>
    /// How long a record waits for a partition that the metadata does not contain. All brokers know a new partition
    /// after moments; with a wrong number, a longer wait would only hold up the records behind.
    /// </summary>
    private static readonly TimeSpan NewPartitionWait = TimeSpan.FromSeconds(5);

    private readonly BrokerConnections _connections;
    private readonly ClusterMetadata _metadata;
    private readonly ProducerSender _sender;
    private readonly ProducerMetrics _metrics;
    private readonly AppendLanes _lanes = new();
    private readonly MissingPartitions _missing;
    private readonly CancellationTokenSource _closing = new();
    // The end of the last transaction; null once a caller knows that it succeeded.
    private (bool Commit, Task Task)? _ending;

    public ProducerSession(ProducerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Begin();
        Options = options;
        Close = new CloseOnce(CloseOnceAsync);
        _missing = new MissingPartitions(options.Time);
        _connections = new BrokerConnections(options);
        _metadata = new ClusterMetadata(options, _connections, mayCreateTopics: true, options.MetadataIdleMax);
        _sender = new ProducerSender(options, _connections, _metadata);
        _metrics = new ProducerMetrics(options, () => _sender.Usage);
    }

    public ProducerOptions Options { get; }

    /// <summary>
    /// Delivers all records, including those that wait for metadata or buffer memory, and closes the connections.
    /// </summary>
    public CloseOnce Close { get; }

    /// <summary>The records whose serializers are not ready yet, of all producers that share this session.</summary>
    public AppendLanes Preparing { get; } = new();

    /// <summary>
    /// Sends a record and returns its delivery. The caller may reuse the record's bytes when the method returns.
    /// </summary>
    public ValueTask<RecordMetadata> ProduceAsync(
        string topic, int? partition, in PendingRecord record, CancellationToken cancellation)
    {
        if (!ClientTraces.IsOn)
        {
            return ProduceUntracedAsync(topic, partition, record, cancellation);
        }

        Activity? span = ClientTraces.StartSending(topic, record.Headers, out Records.RecordHeader[] headers);
        ValueTask<RecordMetadata> sending;
        try
        {
            sending = ProduceUntracedAsync(
                topic, partition, record.With(headers, ClientTraces.HeaderBytesMax), cancellation);
        }
        catch (Exception error) when (span is not null)
        {
            ClientTraces.Failed(span, error);
            span.Dispose();
            throw;
        }

        return span is null ? sending : ClientTraces.ObserveAsync(span, sending);
    }

    /// <summary>
    /// Adds a record to the buffer; the task completes when it is there. The caller may reuse the record's bytes when
    /// the method returns.
    /// </summary>
    public ValueTask EnqueueAsync(
        string topic, int? partition, in PendingRecord record, CancellationToken cancellation)
    {
        if (!ClientTraces.IsOn)
        {
            return EnqueueUntracedAsync(topic, partition, record, cancellation);
        }

        // The delivery is not awaited, so the span covers only adding the record to the buffer.
        using Activity? span = ClientTraces.StartSending(topic, record.Headers, out Records.RecordHeader[] headers);
        return EnqueueUntracedAsync(
            topic, partition, record.With(headers, ClientTraces.HeaderBytesMax), cancellation);
    }

    public bool TryAppend(string topic, int? partition, in PendingRecord record, out Delivery? delivery)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        delivery = null;
        return _lanes.IsFree(topic) && _sender.TryAppend(topic, partition, record, out delivery);
    }

    public async Task FlushAsync(CancellationToken cancellation)
    {
        await AppendWaitingAsync().WaitAsync(cancellation).ConfigureAwait(false);
        await _sender.FlushAsync(cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc cref="ProducerSender.JoinTransaction"/>
    public int? JoinTransaction() => _sender.JoinTransaction();

    /// <inheritdoc cref="ProducerSender.Lost"/>
    public void Lost(int? transaction, Exception error) => _sender.Lost(transaction, error);

    public ValueTask<TopicInfo> TopicAsync(string topic, CancellationToken cancellation) =>
        _metadata.TopicAsync(topic, Options.BlockMax, cancellation);

    public async Task InitTransactionsAsync(CancellationToken cancellation)
    {
        TransactionCoordinator coordinator = Coordinator;
        lock (_sender.Gate)
        {
            if (_sender.Transaction!.Stage != TransactionStage.Uninitialized)
            {
                return;
            }
        }

        await WithTimeoutAsync(token => coordinator.InitializeAsync(token), "initializing transactions", cancellation)
            .ConfigureAwait(false);
    }

    public void BeginTransaction()
    {
        TransactionCoordinator coordinator = Coordinator;
        lock (_sender.Gate)
        {
            if (_ending is { Commit: true, Task.IsFaulted: false })
            {
                throw new InvalidOperationException(
                    "The outcome of the last commit is not known yet: CommitTransactionAsync tells it.");
            }

            coordinator.Begin();
            _ending = null;
        }
    }

    public Task SendOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        ConsumerGroupMetadata group,
        Func<ConsumerGroupMetadata>? current,
        CancellationToken cancellation) => WithTimeoutAsync(
            token => Coordinator.SendOffsetsAsync(offsets, group, current, token), "committing offsets", cancellation);

    /// <summary>
    /// Commits or aborts the transaction. Cancellation and the time limit stop only the wait: a repeated call reports
    /// the outcome of the same operation.
    /// </summary>
    public async Task EndTransactionAsync(bool commit, CancellationToken cancellation)
    {
        TransactionCoordinator coordinator = Coordinator;
        Task ending;
        lock (_sender.Gate)
        {
            if (_ending is { Task.IsFaulted: false } last)
            {
                ending = last.Commit == commit
                    ? last.Task
                    : throw new InvalidOperationException(
                        $"The transaction is already being {(last.Commit ? "committed" : "aborted")}.");
            }
            else
            {
                _sender.Transaction!.BeginEnd(commit);
                ending = EndAsync(coordinator, commit);
                _ending = (commit, ending);
            }
        }

        try
        {
            await ending.WaitAsync(Options.BlockMax, Options.Time, cancellation).ConfigureAwait(false);
            lock (_sender.Gate)
            {
                _ending = _ending?.Task == ending ? null : _ending;
            }
        }
        catch (TimeoutException)
        {
            throw Timeouts.Describe(
                $"the transaction did not end within max.block.ms ({Options.BlockMax}); call again to wait for it",
                _connections.Failure);
        }
    }

    /// <summary>
    /// Aborts an open or failed transaction, unless it is being ended. Waits for at most the request timeout and does
    /// not throw if that fails.
    /// </summary>
    public async Task AbortIfPossibleAsync(CancellationToken cancellation)
    {
        lock (_sender.Gate)
        {
            if (_ending is { Task.IsFaulted: false }
                || _sender.Transaction?.Stage is not (TransactionStage.Open or TransactionStage.Failed))
            {
                return;
            }
        }

        try
        {
            using CancellationTokenSource timer = new(Options.RequestTimeout, Options.Time);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellation);
            await EndTransactionAsync(commit: false, limit.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            // The coordinator aborts the transaction when it times out.
        }
    }

    /// <summary>Repeats an abort that has failed, or waits for one that is in progress.</summary>
    public Task CompleteAbortAsync(CancellationToken cancellation)
    {
        lock (_sender.Gate)
        {
            if (_ending is not { Commit: false })
            {
                return Task.CompletedTask;
            }
        }

        return EndTransactionAsync(commit: false, cancellation);
    }

    /// <summary>Delivers all records and closes the connections.</summary>
    public ValueTask DisposeAsync() => new(Close.RunForDisposalAsync());

    private TransactionCoordinator Coordinator => _sender.Transactions
        ?? throw new InvalidOperationException("Transactions require ProducerOptions.TransactionalId.");

    private async Task CloseOnceAsync(CancellationToken cancellation)
    {
        // An open transaction would block read_committed consumers until it times out.
        await AbortIfPossibleAsync(cancellation).ConfigureAwait(false);
        if (_sender.Transaction is null)
        {
            try
            {
                await AppendWaitingAsync().WaitAsync(Options.BlockMax, Options.Time, cancellation)
                    .ConfigureAwait(false);
            }
            catch (Exception error) when (error is TimeoutException or OperationCanceledException)
            {
                // The callers of the records that still wait get an exception.
            }
        }

        await _sender.CloseAsync(cancellation).ConfigureAwait(false);
        await _closing.CancelAsync().ConfigureAwait(false);
        _metrics.Dispose();
        await _metadata.DisposeAsync().ConfigureAwait(false);
        await _connections.DisposeAsync().ConfigureAwait(false);
    }

    // Completes when the records that wait now are in the buffer or have failed.
    private async Task AppendWaitingAsync()
    {
        // In the order in which a record passes them.
        await Preparing.PassedAsync().ConfigureAwait(false);
        await _lanes.PassedAsync().ConfigureAwait(false);
    }

    private async Task EndAsync(TransactionCoordinator coordinator, bool commit)
    {
        await CallerContext.SwitchToThreadPool();
        if (commit)
        {
            await FlushAsync(_closing.Token).ConfigureAwait(false);
        }
        else
        {
            _sender.FailUnsent(new KafkaException(ErrorCode.TransactionAbortable, "the transaction was aborted"));
            await _sender.FlushAsync(_closing.Token).ConfigureAwait(false);
        }

        lock (_sender.Gate)
        {
            if (commit && _sender.Transaction!.Error is { } error)
            {
                throw new KafkaException(
                    error.ErrorCode, $"the transaction was not committed: {error.Message}", error.IsFatal, error);
            }
        }

        await coordinator.EndAsync(commit, _closing.Token).ConfigureAwait(false);
    }

    private async Task WithTimeoutAsync(
        Func<CancellationToken, Task> action, string what, CancellationToken cancellation)
    {
        using CancellationTokenSource timer = new(Options.BlockMax, Options.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, _closing.Token, cancellation);
        try
        {
            await action(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (timer.IsCancellationRequested)
        {
            throw Timeouts.Describe(
                $"{what} did not succeed within max.block.ms ({Options.BlockMax})", _connections.Failure);
        }
    }

    private ValueTask<RecordMetadata> ProduceUntracedAsync(
        string topic, int? partition, in PendingRecord record, CancellationToken cancellation)
    {
        try
        {
            if (TryAppend(topic, partition, record, out Delivery? delivery))
            {
                return delivery!.WaitAsync(cancellation);
            }
        }
        catch (KafkaException)
        {
            // Callers that send many records await the tasks together, so the error must be in the task. It is thrown
            // again there, which also prevents the commit of the record's transaction.
        }

        return ProduceQueuedAsync(new WaitingRecord(topic, partition, record), cancellation);
    }

    private ValueTask EnqueueUntracedAsync(
        string topic, int? partition, in PendingRecord record, CancellationToken cancellation) =>
        TryAppend(topic, partition, record, out _)
            ? ValueTask.CompletedTask
            : EnqueueQueuedAsync(new WaitingRecord(topic, partition, record), cancellation);

    private async ValueTask<RecordMetadata> ProduceQueuedAsync(WaitingRecord record, CancellationToken cancellation)
    {
        Delivery? delivery = await AppendQueuedAsync(record, cancellation).ConfigureAwait(false);
        return await delivery!.WaitAsync(cancellation).ConfigureAwait(false);
    }

    private async ValueTask EnqueueQueuedAsync(WaitingRecord record, CancellationToken cancellation) =>
        await AppendQueuedAsync(record, cancellation).ConfigureAwait(false);

    private async ValueTask<Delivery?> AppendQueuedAsync(WaitingRecord record, CancellationToken cancellation)
    {
        MonotonicTime deadline = Options.Time.Monotonic + Options.BlockMax;
        TaskCompletionSource mine = _lanes.Enter(record.Topic, out Task previous);
        try
        {
            record.Transaction ??= _sender.JoinTransaction();
            await WaitAsync(previous, deadline, cancellation).ConfigureAwait(false);
            return await AppendInTurnAsync(record, deadline, cancellation).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            _sender.Lost(record.Transaction, error);
            throw;
        }
        finally
        {
            _lanes.Leave(record.Topic, mine, previous);
        }
    }

    private async ValueTask<Delivery?> AppendInTurnAsync(
        WaitingRecord record, MonotonicTime deadline, CancellationToken cancellation)
    {
        while (true)
        {
            await FindPartitionAsync(record, deadline, cancellation).ConfigureAwait(false);
            if (_sender.TryAppend(record.Topic, record.Partition, record.Pending, out Delivery? delivery))
            {
                return delivery;
            }

            MemoryTurn turn = _sender.WaitForMemory(record.Pending.BytesMax);
            try
            {
                await WaitAsync(turn.Task, deadline, cancellation).ConfigureAwait(false);
                if (_sender.TryAppend(record.Topic, record.Partition, record.Pending, out delivery, turn))
                {
                    return delivery;
                }
            }
            finally
            {
                _sender.Leave(turn);
            }
        }
    }

    // Waits for buffer memory, or for the records ahead in the queue of the topic, which wait for the same.
    private async Task WaitAsync(Task turn, MonotonicTime deadline, CancellationToken cancellation)
    {
        try
        {
            TimeSpan left = deadline - Options.Time.Monotonic;
            await turn.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, Options.Time, cancellation)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw Timeouts.Describe(
                $"the buffer was full for max.block.ms ({Options.BlockMax}); the record was not sent",
                _connections.Failure);
        }
    }

    // Waits until the metadata contains the topic of the record and the partition, if the record has one.
    private async ValueTask FindPartitionAsync(
        WaitingRecord record, MonotonicTime deadline, CancellationToken cancellation)
    {
        if (_metadata.Current.Topics.TryGetValue(record.Topic, out TopicInfo? known) && Contains(known, record))
        {
            return;
        }

        if (known is not null && _missing.Contains(known))
        {
            // The next record finds a partition that has been added meanwhile.
            _metadata.Request();
            throw NoPartition(known, record);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, cancellation);
        try
        {
            TopicInfo topic = await _metadata
                .TopicAsync(record.Topic, deadline - Options.Time.Monotonic, limit.Token).ConfigureAwait(false);
            MonotonicTime patience = Options.Time.Monotonic + NewPartitionWait;
            while (!Contains(topic, record))
            {
                TimeSpan left = (patience < deadline ? patience : deadline) - Options.Time.Monotonic;
                if (record.Partition < 0)
                {
                    throw NoPartition(topic, record);
                }

                if (left <= TimeSpan.Zero)
                {
                    _missing.Add(topic);
                    throw NoPartition(topic, record);
                }

                topic = await RefreshAsync(topic, left, limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new ObjectDisposedException(nameof(KafkaProducer));
        }
    }

    private static bool Contains(TopicInfo topic, WaitingRecord record) =>
        (uint)(record.Partition ?? 0) < (uint)topic.PartitionArray.Length;

    private static KafkaException NoPartition(TopicInfo topic, WaitingRecord record) => new(
        ErrorCode.UnknownTopicOrPartition,
        $"topic {topic.Name} has partitions 0 to {topic.Partitions.Count - 1}, not {record.Partition}");

    private async ValueTask<TopicInfo> RefreshAsync(TopicInfo topic, TimeSpan wait, CancellationToken cancellation)
    {
        try
        {
            ClusterSnapshot cluster = await _metadata.RefreshAsync(wait, cancellation).ConfigureAwait(false);
            return cluster.Topics.GetValueOrDefault(topic.Name) ?? topic;
        }
        catch (KafkaException error) when (error.ErrorCode == ErrorCode.RequestTimedOut)
        {
            return topic;
        }
    }
}
