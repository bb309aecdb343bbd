using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Client;

/// <summary>
/// Decides which batch a record joins, which batches are due, and how a response affects them. A pure core, guarded by
/// the lock of its driver; the time is passed as an argument.
/// </summary>
/// <remarks>
/// Invariants: at most one batch per partition in a request; at most <c>max.in.flight</c> requests per broker; reserved
/// bytes ≤ <c>buffer.memory</c>, except that one batch is always admitted when nothing is reserved.
/// </remarks>
internal sealed class RecordAccumulator
{
    private readonly ProducerOptions _options;
    private readonly SequenceTracker? _sequences;
    private readonly TransactionState? _transaction;
    private readonly Backoff _backoff;
    private readonly Dictionary<TopicPartition, PartitionQueue> _byPartition = [];
    // In order of first use, so that the order of draining does not depend on hash codes.
    private readonly List<PartitionQueue> _queues = [];
    private readonly Dictionary<int, int> _inFlight = [];
    private readonly BatchBuilderPool _builders;
    // Batches that have not completed, oldest first. The parts of a split batch take its place.
    private readonly LinkedList<ProducerBatch> _outstanding = new();
    private KafkaException? _failure;
    private long _nextNumber;
    private int _drainFrom;
    // When the sender drains again at the latest: it need not be woken for a batch that is due later.
    private MonotonicTime _drainsAgain = MonotonicTime.Never;

    /// <param name="options">The producer options.</param>
    /// <param name="transaction">The transaction state; null unless the producer is transactional.</param>
    public RecordAccumulator(ProducerOptions options, TransactionState? transaction = null)
    {
        _options = options;
        _transaction = transaction;
        Reports = new DeliveryReports(options.ReportFailure);
        _sequences = options.EnableIdempotence ? new SequenceTracker(transaction is not null) : null;
        _backoff = new Backoff(options.RetryBackoff, options.RetryBackoffMax);
        _builders = new BatchBuilderPool(options);
    }

    /// <summary>Null without idempotence.</summary>
    public SequenceTracker? Sequences => _sequences;

    /// <summary>Why the producer cannot connect, for the errors of batches that expire; null if it can.</summary>
    public KafkaException? ConnectionFailure { get; set; }

    public long ReservedBytes { get; private set; }

    /// <summary>The number of records that are waiting or in flight.</summary>
    public long RecordCount => _outstanding.Sum(static batch => (long)batch.RecordCount);

    /// <summary>True if no batch is waiting or in flight.</summary>
    public bool IsEmpty => _outstanding.Count == 0;

    /// <summary>True if the only outstanding batch is the one of the last record.</summary>
    public bool HasOneBatch => _outstanding.Count == 1;

    /// <summary>The number of the next batch.</summary>
    public long NextNumber => _nextNumber;

    /// <summary>The lowest number of an outstanding batch; <see cref="NextNumber"/> if there is none.</summary>
    public long OldestOutstanding => _outstanding.First?.Value.Number ?? _nextNumber;

    /// <summary>Delivery reports to be passed to the callers.</summary>
    public DeliveryReports Reports { get; }

    /// <summary>
    /// True while a flush, a close or a wait for memory is in progress: batches are then sent without lingering.
    /// </summary>
    public bool SendImmediately { get; set; }

    /// <summary>
    /// True if a response may let a batch be sent that is due already, or that has to be sent again.
    /// </summary>
    public bool IsBlocked { get; private set; }

    public int QueueLength(TopicPartition partition) =>
        _byPartition.TryGetValue(partition, out PartitionQueue? queue) ? queue.Count : 0;

    /// <summary>
    /// Adds a record. Returns false, without any change, if it needs a new batch and there is no memory for it.
    /// <paramref name="wake"/> is true if the sender must check for due batches.
    /// </summary>
    public bool TryAppend(
        TopicPartition partition,
        in PendingRecord record,
        MonotonicTime now,
        out Delivery? delivery,
        out bool wake)
    {
        PartitionQueue queue = QueueOf(partition);
        // Only the first batch of a queue can be sent. When the sender takes it, it looks at the next one.
        wake = false;
        if (queue.Open is { } open)
        {
            wake = queue.First == open;
            if (open.TryAppend(record, out delivery)
                || (TryGrow(queue, open) && open.TryAppend(record, out delivery)))
            {
                wake &= CloseIfFull(queue, open);
                return true;
            }

            Close(queue, open);
        }

        delivery = null;
        long reservation = Math.Max(_options.BatchBytes, record.BytesMax);
        if (ReservedBytes > 0 && ReservedBytes + reservation > _options.BufferBytesMax)
        {
            return false;
        }

        ProducerBatch batch = new(
            partition, _builders.Take(reservation), reservation, _options.BatchBytes, now, _nextNumber++);
        Invariant.That(batch.TryAppend(record, out delivery));
        ReservedBytes += reservation;
        batch.Outstanding = _outstanding.AddLast(batch);
        queue.Add(batch);
        bool isFull = CloseIfFull(queue, batch);
        wake |= queue.Count == 1 && (isFull || SendImmediately || now + _options.Linger < _drainsAgain);
        return true;
    }

    /// <summary>
    /// Removes the batches that are due and returns them as requests. The caller must call <see cref="Complete"/> for
    /// every batch.
    /// </summary>
    public DrainResult Drain(IPartitionLeaders leaders, MonotonicTime now)
    {
        MonotonicTime next = Expire(now);
        List<ProduceCommand> commands = [];
        bool leaderMissing = false;
        bool hasMore = false;
        IsBlocked = false;
        for (int i = 0; i < _queues.Count; i++)
        {
            PartitionQueue queue = _queues[(_drainFrom + i) % _queues.Count];
            if (queue.First is not { } batch)
            {
                continue;
            }

            MonotonicTime due = DueTime(queue, batch, now);
            if (due > now)
            {
                next = Earlier(next, due);
                continue;
            }

            int leader = leaders.LeaderOf(queue.TopicPartition, queue.Hint);
            leaderMissing |= leader < 0;
            if (leader < 0 || !leaders.IsReady(leader) || !HasRoom(leader)
                || !(_sequences?.MaySend(batch) ?? true)
                || !(_transaction?.MaySend(queue.TopicPartition) ?? true))
            {
                IsBlocked = true;
                continue;
            }

            TryTake(queue, batch, leader, commands);
            if (queue.Count > 0)
            {
                hasMore |= HasRoom(leader, besides: 1);
                IsBlocked = true;
            }
        }

        // Rotate the starting partition, so that a full request does not always leave out the same partitions.
        _drainFrom = _queues.Count == 0 ? 0 : (_drainFrom + 1) % _queues.Count;
        foreach (ProduceCommand command in commands)
        {
            _inFlight[command.BrokerId] = _inFlight.GetValueOrDefault(command.BrokerId) + 1;
        }

        if (commands.Count > 0 && _options.Linger > TimeSpan.Zero)
        {
            // More records will probably come. Looking once for all partitions is cheaper than being woken by each.
            next = Earlier(next, now + _options.Linger);
        }

        _drainsAgain = next;
        // An expired batch may have left a gap in the sequences.
        hasMore |= !IsEmpty && _sequences is { MayBumpEpoch: true };
        return new DrainResult(commands, next, leaderMissing, hasMore);
    }

    /// <summary>
    /// Called once when a request has completed or failed, in addition to <see cref="Complete"/> for each of its
    /// batches.
    /// </summary>
    public void RequestDone(int brokerId) => _inFlight[brokerId]--;

    /// <summary>Processes the result of one batch. Returns true if metadata must be refreshed.</summary>
    public bool Complete(ProducerBatch batch, BatchResult result, MonotonicTime now)
    {
        if (batch.IsDone)
        {
            // It expired before the response arrived.
            return ProduceErrors.InvalidatesMetadata(result.Error);
        }

        // A duplicate was written by an earlier attempt whose response was lost; its offset is unknown.
        if (result.Error is ErrorCode.None or ErrorCode.DuplicateSequenceNumber)
        {
            long lastOffset = result.BaseOffset < 0 ? -1 : result.BaseOffset + batch.RecordCount - 1;
            if (batch.HasSequence)
            {
                _sequences?.Acked(batch, lastOffset);
            }

            ClientMetrics.Delivered(
                batch.TopicPartition.Topic, batch.RecordCount, now - batch.Created, ErrorCode.None);
            batch.Succeed(result.BaseOffset, result.LogAppendTimeMs, Reports);
            Release(batch);
            return false;
        }

        IsBlocked = true;
        if ((result.Error == ErrorCode.MessageTooLarge
                || (batch.MayBeRejected && ProduceErrors.IsRejection(result.Error)))
            && batch.TrySplit(_options.Codecs, _builders.Template, out ProducerBatch first, out ProducerBatch second))
        {
            ReplaceBy(batch, first, second);
            return false;
        }

        batch.AttemptFailed(result.Error);
        if (_transaction is not null && _failure is null && TryReject(batch, result))
        {
            return false;
        }

        bool late = now - batch.Created >= _options.DeliveryTimeout;
        bool retry = !late
            && _failure is null
            && batch.Failures < _options.RetriesMax
            && (batch.HasSequence && _sequences is not null
                ? _sequences.ShouldRetry(batch, result.Error, result.LogStartOffset)
                : result.Error.IsRetriable());
        if (retry)
        {
            Retry(batch, result, now);
        }
        else
        {
            bool hasResponse = result.Error is not (ErrorCode.NetworkException or ErrorCode.RequestTimedOut);
            _sequences?.Failed(batch, notWritten: hasResponse && !result.Error.IsRetriable());
            Fail(batch, ProduceErrors.Describe(batch, result));
        }

        return ProduceErrors.InvalidatesMetadata(result.Error);
    }

    /// <summary>
    /// Fails all queued batches, because the producer is closed or has failed. Batches in flight complete with their
    /// response.
    /// </summary>
    public void FailAll(KafkaException error)
    {
        _failure = error;
        FailQueued(error);
    }

    /// <summary>Fails all queued batches; later ones may be sent.</summary>
    public void FailQueued(KafkaException error)
    {
        foreach (PartitionQueue queue in _queues)
        {
            while (queue.Count > 0)
            {
                ProducerBatch batch = queue.TakeFirst();
                _sequences?.Failed(batch, notWritten: false);
                Fail(batch, ProduceErrors.Discarded(batch, error));
            }
        }
    }

    /// <summary>
    /// Fails the batches that have never been sent, because their transaction is being aborted. Batches that were sent
    /// are completed first, so that the abort marker is written after them.
    /// </summary>
    public void FailUnsent(KafkaException error)
    {
        foreach (PartitionQueue queue in _queues)
        {
            foreach (ProducerBatch batch in queue.TakeUnsent())
            {
                Fail(batch, ProduceErrors.Discarded(batch, error));
            }
        }
    }

    // Handles the errors after which a transaction continues: of records that it can do without, and of batches that
    // were sent behind them.
    private bool TryReject(ProducerBatch batch, BatchResult result)
    {
        if (result.Error == ErrorCode.OutOfOrderSequenceNumber && _sequences!.IsBehindGap(batch))
        {
            QueueOf(batch.TopicPartition).Requeue(batch);
            return true;
        }

        if (!batch.MayBeRejected || batch.IsInDoubt || !ProduceErrors.IsRejection(result.Error))
        {
            return false;
        }

        _sequences!.Rejected(batch);
        Report(batch, ProduceErrors.Describe(batch, result));
        return true;
    }

    // Lets a batch that is full before compression have more bytes, because compression makes it small. Half of the
    // memory is left to other partitions.
    private bool TryGrow(PartitionQueue queue, ProducerBatch batch)
    {
        long limit = Math.Min(queue.Compression.PlainBytes(_options.BatchBytes), _options.RequestBytesMax);
        if (!batch.IsPooled
            || batch.ReservedBytes + _options.BatchBytes > limit
            || ReservedBytes + _options.BatchBytes > _options.BufferBytesMax / 2)
        {
            return false;
        }

        batch.Grow(_options.BatchBytes);
        ReservedBytes += _options.BatchBytes;
        return true;
    }

    // Close a full batch immediately instead of when the next record does not fit.
    private bool CloseIfFull(PartitionQueue queue, ProducerBatch batch)
    {
        if (!batch.IsFull || TryGrow(queue, batch))
        {
            return false;
        }

        Close(queue, batch);
        return true;
    }

    private void Close(PartitionQueue queue, ProducerBatch batch)
    {
        if (!batch.IsClosed)
        {
            batch.Close();
            if (_options.Compression != CompressionType.None)
            {
                queue.Compression.Add(batch.Builder.Size, batch.Bytes.Length);
                Return(batch, batch.Detach());
            }
        }
    }

    private void Retry(ProducerBatch batch, BatchResult result, MonotonicTime now)
    {
        PartitionQueue queue = QueueOf(batch.TopicPartition);
        queue.Hint = LeaderHint.After(queue.Hint, result, now);
        TimeSpan? fast = queue.Hint is null ? null : LeaderHint.FastRetryWait(batch, result.Error, _options);
        // After a failover the metadata name the new leader already.
        fast ??= result.IsFailover && batch.HasSequence ? TimeSpan.Zero : null;
        batch.FastRetries += fast is null ? 0 : 1;
        batch.ScheduleRetry(now + (fast ?? _backoff.Wait(batch.Failures - batch.FastRetries + 1, _options.Entropy)));
        queue.Requeue(batch);
    }

    private void TryTake(PartitionQueue queue, ProducerBatch batch, int leader, List<ProduceCommand> commands)
    {
        ProduceCommand? command = null;
        foreach (ProduceCommand other in commands)
        {
            command = other.BrokerId == leader ? other : command;
        }

        Close(queue, batch);
        if (command is null)
        {
            commands.Add(command = new ProduceCommand(leader));
        }
        else if (command.Bytes + batch.Bytes.Length > _options.RequestBytesMax)
        {
            return;
        }

        _sequences?.Stamp(batch);
        queue.TakeFirst().Sent();
        command.Batches.Add(batch);
        command.Bytes += batch.Bytes.Length;
    }

    private bool HasRoom(int broker, int besides = 0) =>
        _inFlight.GetValueOrDefault(broker) + besides < _options.InFlightMax;

    private MonotonicTime DueTime(PartitionQueue queue, ProducerBatch batch, MonotonicTime now)
    {
        if (batch.Failures > 0)
        {
            return batch.NotBefore;
        }

        bool full = batch.IsClosed || queue.Count > 1;
        return full || SendImmediately ? now : batch.Created + _options.Linger;
    }

    // Fails the batches that have not been acknowledged in time, and returns when the next one expires.
    private MonotonicTime Expire(MonotonicTime now)
    {
        LinkedListNode<ProducerBatch>? oldest = _outstanding.First;
        while (oldest is not null && now - oldest.Value.Created >= _options.DeliveryTimeout)
        {
            ProducerBatch batch = oldest.Value;
            oldest = oldest.Next;
            if (batch.IsQueued)
            {
                QueueOf(batch.TopicPartition).Remove(batch);
            }
            else if (_transaction is null)
            {
                batch.AttemptFailed(ErrorCode.RequestTimedOut);
            }
            else
            {
                // An abort waits for its response: if it were written after the abort marker, it would begin a
                // transaction that nobody ends.
                continue;
            }

            // A batch that was never sent has no sequence and cannot leave a gap; one that was sent may have been
            // written.
            _sequences?.Failed(batch, notWritten: false);
            Fail(batch, ProduceErrors.Expired(batch, _options.DeliveryTimeout, ConnectionFailure));
        }

        return oldest is null ? MonotonicTime.Never : oldest.Value.Created + _options.DeliveryTimeout;
    }

    private void ReplaceBy(ProducerBatch batch, ProducerBatch first, ProducerBatch second)
    {
        if (batch.HasSequence)
        {
            _sequences?.Replaced(batch, [first, second]);
        }

        PartitionQueue queue = QueueOf(batch.TopicPartition);
        // In reverse order, because without sequences each is inserted at the head of the queue.
        queue.Requeue(second);
        queue.Requeue(first);
        first.Outstanding = _outstanding.AddBefore(batch.Outstanding!, first);
        second.Outstanding = _outstanding.AddBefore(batch.Outstanding!, second);
        _outstanding.Remove(batch.Outstanding!);
    }

    private void Fail(ProducerBatch batch, KafkaException error)
    {
        // A transaction with a failed record must not be committed.
        _transaction?.RecordsFailed(error);
        Report(batch, error);
    }

    private void Report(ProducerBatch batch, KafkaException error)
    {
        ClientMetrics.Delivered(batch.TopicPartition.Topic, batch.RecordCount, TimeSpan.Zero, error.ErrorCode);
        int unobserved = batch.Fail(error, Reports);
        if (unobserved > 0 && _options.ReportFailure is { } failed)
        {
            // Among the reports, so that a flush does not complete before the application knows of the failure.
            DeliveryFailure failure = new(batch.TopicPartition, unobserved, error);
            Reports.Add(
                new Delivery(0, 0, _ => failed(failure)),
                new DeliveryReport(new RecordMetadata(batch.TopicPartition, Offset.None, 0), error));
        }

        Release(batch);
    }

    private void Release(ProducerBatch batch)
    {
        ReservedBytes -= batch.ReservedBytes;
        _outstanding.Remove(batch.Outstanding!);
        if (_outstanding.Count == 0)
        {
            // Halving an odd reservation loses a byte. Without outstanding batches nothing is reserved.
            ReservedBytes = 0;
        }

        Return(batch, batch.Release());
    }

    private void Return(ProducerBatch batch, RecordBatchBuilder? builder)
    {
        if (batch.IsPooled && builder is not null)
        {
            _builders.Return(builder);
        }
    }

    private PartitionQueue QueueOf(TopicPartition partition)
    {
        if (!_byPartition.TryGetValue(partition, out PartitionQueue? queue))
        {
            queue = new PartitionQueue(partition);
            _byPartition.Add(partition, queue);
            _queues.Add(queue);
        }

        return queue;
    }

    private static MonotonicTime Earlier(MonotonicTime left, MonotonicTime right) => left <= right ? left : right;
}
