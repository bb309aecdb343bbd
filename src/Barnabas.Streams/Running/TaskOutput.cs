using System.Collections.Concurrent;
using System.Diagnostics;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Sends the output records of a worker's tasks and commits, in transactions if the guarantee is exactly once. Records
/// that the producer cannot take at once wait in a list, which the worker then hands to it.
/// </summary>
internal sealed class TaskOutput : IAsyncDisposable
{
    /// <summary>The input that observed records may keep in memory, in bytes, before the worker waits.</summary>
    private const long HeldBytesMax = 32 * 1024 * 1024;

    private readonly StreamsOptions _options;
    private readonly string? _transactionalId;
    private readonly List<OutputRecord> _waiting = [];
    private readonly ConcurrentDictionary<TopicPartition, long> _logged = new();
    private readonly Action<DeliveryReport>? _onLogged;
    private readonly RejectedRecords _rejected;
    private readonly OffsetCommit _offsets;
    private HeldInput _held = new();
    private KafkaProducer? _producer;
    private bool _inTransaction;
    private KafkaException? _failure;

    /// <param name="options">The options of the application.</param>
    /// <param name="transactionalId">The producer's transactional id; null for at-least-once.</param>
    public TaskOutput(StreamsOptions options, string? transactionalId)
    {
        _options = options;
        _transactionalId = transactionalId;
        _rejected = new RejectedRecords(options);
        _offsets = new OffsetCommit(options);

        // Stores on disk record the changelog offset that they correspond to.
        _onLogged = options.StoreEngine is null ? null : OnLogged;
    }

    /// <summary>Cancelled when the time for stopping is over.</summary>
    public CancellationToken Deadline { get; init; }

    /// <summary>Number of records not yet handed to the producer.</summary>
    public int Count => _waiting.Count;

    /// <summary>The offset after the last written record, by changelog partition.</summary>
    public IReadOnlyDictionary<TopicPartition, long> Logged => _logged;

    public void Add(in OutputRecord record)
    {
        if (_waiting.Count > 0 || !TrySend(record))
        {
            OutputRecord kept = record.Kept();

            // The record is sent later, when the span of its input record is no longer the current one. A result that
            // has waited in a cache has the context of its own input record in its headers; the current one is that of
            // the record that filled the cache.
            _waiting.Add(ClientTraces.IsOn && Activity.Current is { } span && !ClientTraces.HasContext(record.Headers)
                ? kept with { Headers = ClientTraces.With(span, record.Headers) }
                : kept);
        }
    }

    /// <summary>Hands the collected records to the producer. Waits while the producer's buffer is full.</summary>
    public async ValueTask SendAsync(CancellationToken cancellation)
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        KafkaProducer producer = await BeginAsync(cancellation).ConfigureAwait(false);
        await CopyToPartitionsAsync(producer, cancellation).ConfigureAwait(false);
        foreach (OutputRecord record in _waiting)
        {
            int? partition = record.Partition;
            if (partition is null && record.ChoosePartition is { } choose)
            {
                TopicInfo topic = await producer.TopicAsync(record.Topic, cancellation).ConfigureAwait(false);
                partition = Checked(choose(topic.Partitions.Count), record, topic);
            }

            if (_rejected.Concerns(record))
            {
                await SendObservedAsync(producer, record, partition, cancellation).ConfigureAwait(false);
                continue;
            }

            await producer.EnqueueAsync(
                RecordOf(record, partition), record.Sender is null ? _onLogged : null, cancellation)
                .ConfigureAwait(false);
        }

        _waiting.Clear();
    }

    /// <summary>
    /// Replaces each waiting record whose partitioner has chosen several partitions, or none, by a copy for each.
    /// </summary>
    private async ValueTask CopyToPartitionsAsync(KafkaProducer producer, CancellationToken cancellation)
    {
        if (!_waiting.Exists(static record => record.ChooseSeveral is not null))
        {
            return;
        }

        List<OutputRecord> copied = [];
        foreach (OutputRecord record in _waiting)
        {
            IReadOnlyCollection<int>? several = null;
            if (record.ChooseSeveral is { } choose)
            {
                TopicInfo topic = await producer.TopicAsync(record.Topic, cancellation).ConfigureAwait(false);
                several = choose(topic.Partitions.Count);
                foreach (int partition in several ?? [])
                {
                    _ = Checked(partition, record, topic);
                }
            }

            OutputRecord decided = record with { ChooseSeveral = null };
            copied.AddRange(several?.Select(partition => decided with { Partition = partition }) ?? [decided]);
        }

        _waiting.Clear();
        _waiting.AddRange(copied);
    }

    /// <summary>Waits until all output is written, then commits the input offsets.</summary>
    /// <returns>
    /// The committed offsets: all except those of deleted topics. With at-least-once, none if the output is written but
    /// the coordinator could not store the offsets. They must be committed later: if the tasks were restarted instead,
    /// they would add the same input to stores whose changelogs already contain it.
    /// </returns>
    /// <exception cref="KafkaException">An output record was not written, or the commit failed.</exception>
    public async Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> CommitAsync(
        KafkaConsumer consumer,
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        CancellationToken cancellation)
    {
        await SendAsync(cancellation).ConfigureAwait(false);
        if (_transactionalId is null)
        {
            await FlushAsync(cancellation).ConfigureAwait(false);
            try
            {
                return await _offsets.RunAsync(offsets, consumer.CommitAsync, cancellation).ConfigureAwait(false);
            }
            catch (KafkaException error) when (error.IsRetriable)
            {
                StreamsTelemetry.CommitFailed(_options.ApplicationId, error);
                _options.CommitFailed?.Invoke(error);
            }
            catch (KafkaException error) when (
                error.ErrorCode is ErrorCode.RebalanceInProgress or ErrorCode.IllegalGeneration)
            {
                // This member is about to learn of the next generation, and keeps its tasks until then.
            }

            return new Dictionary<TopicPartition, CommittedOffset>();
        }

        try
        {
            return await CommitTransactionAsync(consumer, offsets, cancellation).ConfigureAwait(false);
        }
        catch (KafkaException)
        {
            // If a record was rejected, what follows depends on the application's answer.
            ThrowIfFailed();
            throw;
        }
    }

    private async Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> CommitTransactionAsync(
        KafkaConsumer consumer,
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        CancellationToken cancellation)
    {
        KafkaProducer producer = await BeginAsync(cancellation).ConfigureAwait(false);
        IReadOnlyDictionary<TopicPartition, CommittedOffset> committed = await _offsets.RunAsync(
            offsets,
            (existing, attempt) => _options.GroupProtocol == StreamsGroupProtocol.Classic
                ? producer.SendOffsetsToTransactionAsync(existing, () => consumer.GroupMetadata, attempt)
                : producer.SendOffsetsToTransactionAsync(existing, consumer.GroupMetadata, attempt),
            cancellation).ConfigureAwait(false);

        // A rejected record does not fail the transaction, but the application may not want to go on without it.
        await FlushAsync(cancellation).ConfigureAwait(false);
        await producer.CommitTransactionAsync(cancellation).ConfigureAwait(false);
        _inTransaction = false;
        return committed;
    }

    /// <summary>Waits until all output is written, and the dead letters of what is rejected meanwhile.</summary>
    private async Task FlushAsync(CancellationToken cancellation)
    {
        while (_producer is { } producer)
        {
            await producer.FlushAsync(cancellation).ConfigureAwait(false);
            ThrowIfFailed();
            _waiting.AddRange(_rejected.TakeDeadLetters());
            if (_waiting.Count == 0)
            {
                return;
            }

            await SendAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Discards everything since the last commit, except the dead letter of a fatal error. The next record creates a
    /// new producer, which also aborts a transaction that this one left open.
    /// </summary>
    public async ValueTask ResetAsync()
    {
        List<OutputRecord> discarded = [.. _waiting];
        _waiting.Clear();
        _inTransaction = false;
        KafkaProducer? producer = _producer;
        _producer = null;
        using CancellationTokenSource timer = new(_options.RequestTimeout, _options.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, Deadline);
        if (producer is not null)
        {
            await producer.CloseAsync(limit.Token).ConfigureAwait(false);
        }

        discarded.AddRange(_rejected.TakeDeadLetters());
        if (discarded.FindAll(static record => record.OutlivesTask) is { Count: > 0 } deadLetters)
        {
            await SendLastAsync(deadLetters, limit.Token).ConfigureAwait(false);
        }

        _failure = null;
        _held = new HeldInput();
    }

    public async ValueTask DisposeAsync() => await ResetAsync().ConfigureAwait(false);

    /// <summary>Writes records with a producer of their own, because the transaction of the tasks is aborted.</summary>
    private async Task SendLastAsync(List<OutputRecord> records, CancellationToken limit)
    {
        KafkaProducer producer = new(_options.ProducerOptions(null, static _ => { }));
        try
        {
            foreach (OutputRecord record in records)
            {
                await producer.EnqueueAsync(RecordOf(record, null), limit).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is KafkaException or OperationCanceledException)
        {
            // The error that ended the task is reported instead.
        }

        await producer.CloseAsync(limit).ConfigureAwait(false);
    }

    /// <summary>Hands a record to the producer if nothing has to be awaited for it.</summary>
    private bool TrySend(in OutputRecord record)
    {
        if (_producer is not { } producer
            || (_transactionalId is not null && !_inTransaction)
            || record.ChoosePartition is not null
            || record.OutlivesTask
            || _rejected.Concerns(record)
            || Volatile.Read(ref _failure) is not null)
        {
            return false;
        }

        try
        {
            return producer.TryEnqueue(RecordOf(record, record.Partition), record.Sender is null ? _onLogged : null);
        }
        catch (Exception)
        {
            // The worker gets the same error when it sends the waiting records. Here a processor would get it, whose
            // error handler could skip it.
            return false;
        }
    }

    /// <summary>Sends a record whose errors the application handles.</summary>
    private async ValueTask SendObservedAsync(
        KafkaProducer producer, OutputRecord record, int? partition, CancellationToken cancellation)
    {
        ProducerRecord sent = RecordOf(record, partition);
        HeldInput held = _held;
        if (held.Bytes > HeldBytesMax)
        {
            await producer.FlushAsync(cancellation).ConfigureAwait(false);
            ThrowIfFailed();
        }

        held.Add(record.Sender!.Source);
        try
        {
            await producer.EnqueueAsync(sent, report => Handle(report.Error), mayBeRejected: true, cancellation)
                .ConfigureAwait(false);
        }
        catch (KafkaException error) when (error.ErrorCode == ErrorCode.MessageTooLarge)
        {
            Handle(error);
            ThrowIfFailed();
        }

        void Handle(KafkaException? error)
        {
            held.Remove(record.Sender!.Source);

            // After a failure, the input of all later records is processed again.
            if (error is null || Volatile.Read(ref _failure) is not null)
            {
                return;
            }

            KafkaException? failure;
            try
            {
                failure = _rejected.Handle(record, sent, error);
            }
            catch (Exception thrown)
            {
                // The producer would ignore it, and the input would be committed without its output.
                failure = new KafkaException(error.ErrorCode, thrown.Message, inner: thrown);
            }

            if (failure is not null)
            {
                Interlocked.CompareExchange(ref _failure, failure, null);
            }
        }
    }

    /// <summary>
    /// Checks what a partitioner has returned. The producer would wait for a partition that does not exist yet.
    /// </summary>
    private static int? Checked(int? partition, in OutputRecord record, TopicInfo topic) =>
        partition is not { } chosen || (uint)chosen < (uint)topic.Partitions.Count ? partition
            : throw new StreamsException(
                $"The partitioner of {record.Sender!.Node} returned partition {chosen} for topic {topic.Name}, "
                + $"which has {topic.Partitions.Count} partitions.");

    private static ProducerRecord RecordOf(in OutputRecord record, int? partition) => new(record.Topic)
    {
        Partition = partition,
        Key = new RecordBytes(record.Key),
        Value = new RecordBytes(record.Value),
        Headers = record.Headers,
        TimestampMs = record.TimestampMs,
    };

    private async ValueTask<KafkaProducer> BeginAsync(CancellationToken cancellation)
    {
        ThrowIfFailed();
        _producer ??= new KafkaProducer(_options.ProducerOptions(_transactionalId, Fail));
        if (_transactionalId is not null && !_inTransaction)
        {
            await _producer.InitTransactionsAsync(cancellation).ConfigureAwait(false);
            _producer.BeginTransaction();
            _inTransaction = true;
        }

        return _producer;
    }

    /// <summary>Called by the producer's sender.</summary>
    private void Fail(DeliveryFailure failure) => Interlocked.CompareExchange(ref _failure, failure.Error, null);

    /// <summary>Called by the producer's sender, in the order of the changelog's offsets.</summary>
    private void OnLogged(DeliveryReport report)
    {
        if (!report.IsDelivered)
        {
            Interlocked.CompareExchange(ref _failure, report.Error, null);
        }
        else if (report.Metadata.Offset != Offset.None)
        {
            _logged[report.Metadata.Partition] = report.Metadata.Offset.Value + 1;
        }
    }

    private void ThrowIfFailed()
    {
        if (Volatile.Read(ref _failure) is { } failure)
        {
            throw new KafkaException(
                failure.ErrorCode, $"An output record was not written: {failure.Message}", failure.IsFatal, failure);
        }
    }
}
