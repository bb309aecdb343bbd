using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The implementation behind <see cref="KafkaShareConsumer{TKey, TValue}"/>. Admits one poll at a time and keeps the
/// records that the application has received and not yet acknowledged, which any thread may do.
/// </summary>
internal sealed class ShareConsumerSession : IAsyncDisposable
{
    private readonly BrokerConnections _connections;
    private readonly ClusterMetadata _metadata;
    private readonly ShareGroup _group;
    private readonly ShareSessions _sessions;
    private readonly ShareFetcher _fetcher;
    private readonly WakeSignal _wake;
    private readonly CancellationTokenSource _closing = new();

    // The records that polls returned and that are not acknowledged yet. Guarded by the lock of _sessions.
    private readonly Dictionary<(TopicPartition Partition, long Offset), AcquiredRecord> _unacknowledged = [];
    private MonotonicTime _renewedAt;
    private int _busy;

    public ShareConsumerSession(ShareConsumerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Begin();
        Options = options;
        Close = new CloseOnce(CloseOnceAsync);
        _wake = new WakeSignal(options.Time);
        _connections = new BrokerConnections(options);
        _metadata = new ClusterMetadata(options, _connections, mayCreateTopics: true) { Updated = Wake };
        ShareMembership membership = new(options.GroupId, options.Rack, Uuid.Random(options.Entropy).ToString());
        _group = new ShareGroup(
            options, new CoordinatorFinder(options, _connections, _metadata, options.GroupId), membership, Wake);
        _sessions = new ShareSessions(options, _connections, _metadata, membership.MemberId, Wake);
        _fetcher = new ShareFetcher(options, _connections, _metadata, _sessions, _unacknowledged.Values, Wake);
    }

    public ShareConsumerOptions Options { get; }

    /// <summary>Releases all unacknowledged records, ends the share sessions and leaves the group.</summary>
    public CloseOnce Close { get; }

    public HandlerControl Handlers { get; } = new();

    /// <summary>The duration of the acquisition lock; null until a broker has answered the first fetch.</summary>
    public TimeSpan? LockDuration
    {
        get
        {
            lock (_sessions.Gate)
            {
                return _sessions.LockDuration;
            }
        }
    }

    /// <summary>From now on damaged batches and refused partitions raise events, and polls do not throw.</summary>
    public void ReportPartitionErrorsAsEvents()
    {
        lock (_sessions.Gate)
        {
            _fetcher.Host = Handlers;
        }
    }

    /// <summary>Applies to the following polls; null ends it.</summary>
    public void SetSlowStart(ShareSlowStart? start)
    {
        lock (_sessions.Gate)
        {
            _fetcher.SlowStart = start;
        }
    }

    /// <summary>True if there is a suspect among the records that no poll has returned yet.</summary>
    public bool HasBuffered(ShareSuspects suspects)
    {
        lock (_sessions.Gate)
        {
            return _fetcher.Buffered.Any(suspects.Contains);
        }
    }

    /// <summary>Like a poll for just the next suspect among the buffered records; null if there is none.</summary>
    public AcquiredRecord? TakeNext(ShareSuspects suspects)
    {
        lock (_sessions.Gate)
        {
            List<AcquiredRecord> buffered = _fetcher.Take(int.MaxValue);
            AcquiredRecord? next = suspects.Next(buffered);
            _fetcher.PutBack(buffered.Where(record => record != next));
            if (next is not null)
            {
                _unacknowledged[next.Id] = next;
                _fetcher.ExpectsSuspects = true;
            }

            return next;
        }
    }

    /// <summary>Sends the pending acknowledgements, and waits for them and for the fetches in flight.</summary>
    public Task SettleAsync() => _sessions.SettleAsync();

    public void Subscribe(IReadOnlyCollection<string> topics)
    {
        ThrowIfClosed();
        _metadata.Track(topics, only: true);
        _group.Subscribe(topics);
    }

    /// <summary>
    /// Returns the next records. With implicit acknowledgement, first accepts all unacknowledged records of earlier
    /// polls.
    /// </summary>
    public ValueTask<List<AcquiredRecord>> PollAsync(TimeSpan wait, CancellationToken cancellation)
    {
        if (Options.AcknowledgementMode == ShareAcknowledgementMode.Implicit)
        {
            AcknowledgeAll(Acknowledgement.Accept);
        }

        SendUnlessFetching();
        return PollAsync(wait, Options.PollRecordsMax, Options.AcquireMode, cancellation);
    }

    /// <summary>Returns the next records without acknowledging those of earlier polls.</summary>
    public async ValueTask<List<AcquiredRecord>> PollAsync(
        TimeSpan wait, int max, ShareAcquireMode mode, CancellationToken cancellation)
    {
        ThrowIfClosed();
        if (Interlocked.Exchange(ref _busy, 1) != 0)
        {
            throw new InvalidOperationException("Another poll is running. A consumer allows one at a time.");
        }

        try
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _closing.Token);
            MonotonicTime deadline = Options.Time.Monotonic + wait;
            while (true)
            {
                _group.NotePoll();
                List<AcquiredRecord> records = Take(max);
                TimeSpan left = deadline - Options.Time.Monotonic;
                if (records.Count > 0 || left <= TimeSpan.Zero)
                {
                    return records;
                }

                if (_group.TakeRefusal() is { } refusal)
                {
                    throw refusal;
                }

                _fetcher.SendFetches(_group.Assignment, max, mode);
                // Wake up regularly to retry brokers whose backoff after an error has expired.
                TimeSpan lookAgain = TimeSpan.FromMilliseconds(100);
                await _wake.WaitAsync(left < lookAgain ? left : lookAgain, linked.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
            when (_closing.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new ObjectDisposedException(
                "KafkaShareConsumer", "The consumer was closed during the poll.");
        }
        finally
        {
            Volatile.Write(ref _busy, 0);
        }
    }

    /// <exception cref="InvalidOperationException">
    /// The record was already acknowledged, or its acquisition lock has expired.
    /// </exception>
    public void Acknowledge(in ConsumeResult delivered, Acknowledgement acknowledgement)
    {
        lock (_sessions.Gate)
        {
            AcquiredRecord record = Find(delivered);
            _unacknowledged.Remove(record.Id);
            record.Session.Acknowledge(record.Source, record.Offset, acknowledgement);
        }
    }

    /// <summary>Acknowledges a record. Returns false if it was already acknowledged or delivered again.</summary>
    public bool TryAcknowledge(AcquiredRecord record, Acknowledgement acknowledgement)
    {
        lock (_sessions.Gate)
        {
            if (!TryRemove(record))
            {
                return false;
            }

            AcknowledgeIfLocked(record, acknowledgement);
        }

        _sessions.ReportFailures();
        return true;
    }

    /// <summary>Acknowledges all records that polls returned and that are not acknowledged yet.</summary>
    public void AcknowledgeAll(Acknowledgement acknowledgement)
    {
        lock (_sessions.Gate)
        {
            foreach (AcquiredRecord record in _unacknowledged.Values)
            {
                AcknowledgeIfLocked(record, acknowledgement);
            }

            _unacknowledged.Clear();
        }

        _sessions.ReportFailures();
    }

    /// <summary>Releases the records that were fetched but that no poll has returned.</summary>
    public void ReleaseBuffered()
    {
        lock (_sessions.Gate)
        {
            _fetcher.Take(int.MaxValue).ForEach(record => AcknowledgeIfLocked(record, Acknowledgement.Release));
        }
    }

    public Task CommitAsync(CancellationToken cancellation) => _sessions.CommitAsync(cancellation);

    /// <summary>
    /// Restarts the duration of a record's acquisition lock, unless the record is acknowledged in the meantime.
    /// </summary>
    /// <exception cref="KafkaException">The broker rejected the renewal or does not support it.</exception>
    /// <exception cref="InvalidOperationException">
    /// The record was already acknowledged, or its acquisition lock has expired.
    /// </exception>
    public Task RenewAsync(in ConsumeResult delivered, CancellationToken cancellation)
    {
        AcquiredRecord record;
        lock (_sessions.Gate)
        {
            record = Find(delivered);
        }

        Task renewal = _sessions.RenewAsync(
            record.Session, () => IsUnacknowledged(record) && !record.IsReplaced ? [record] : [], cancellation);
        SendUnlessFetching();
        return renewal;
    }

    /// <summary>
    /// Begins to renew the acquisition locks of all unacknowledged records, including those no poll has returned yet,
    /// and to send the pending acknowledgements. If that fails, the broker redelivers the records.
    /// </summary>
    public void RenewAll()
    {
        lock (_sessions.Gate)
        {
            _renewedAt = Options.Time.Monotonic;
        }

        _sessions.SendInBackground(() => _unacknowledged.Values.Concat(_fetcher.Buffered).Where(IsLocked));
    }

    /// <summary>
    /// Renews all acquisition locks if a third of their duration has passed since the last time, so that records do not
    /// expire while the application processes those before them. Counts as a poll.
    /// </summary>
    public void RenewIfDue()
    {
        _group.NotePoll();
        lock (_sessions.Gate)
        {
            if (_sessions.LockDuration is not { } time || Options.Time.Monotonic < _renewedAt + (time / 3))
            {
                return;
            }
        }

        RenewAll();
    }

    /// <summary>False if the record was acknowledged or its acquisition lock has expired.</summary>
    public bool IsAcquired(AcquiredRecord record)
    {
        lock (_sessions.Gate)
        {
            return IsUnacknowledged(record) && IsLocked(record);
        }
    }

    /// <summary>
    /// Keeps records that the application has not seen for the next poll, except those that were acknowledged.
    /// </summary>
    public void PutBack(IEnumerable<AcquiredRecord> records)
    {
        lock (_sessions.Gate)
        {
            _fetcher.PutBack(records.Where(TryRemove));
        }
    }

    public ValueTask DisposeAsync() => new(Close.RunForDisposalAsync());

    private async Task CloseOnceAsync(CancellationToken cancellation)
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        AcknowledgeAll(Acknowledgement.Release);
        using (CancellationTokenSource timer = new(Options.RequestTimeout, Options.Time))
        using (var limit = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellation))
        {
            try
            {
                await _sessions.AcknowledgeAsync(isLast: true, limit.Token).ConfigureAwait(false);
            }
            catch (Exception error) when (error is KafkaException or OperationCanceledException)
            {
                // The brokers release the records when the acquisition locks expire.
            }
        }

        await _group.CloseAsync(cancellation).ConfigureAwait(false);
        await _metadata.DisposeAsync().ConfigureAwait(false);
        await _connections.DisposeAsync().ConfigureAwait(false);
        _wake.Dispose();
        _sessions.EndAll(new KafkaException(
            ErrorCode.RequestTimedOut, "the consumer was closed before the broker confirmed them"));
        await Options.FinishEventsAsync().ConfigureAwait(false);
    }

    // A record that the application has built from a partition and an offset has no timestamp to compare.
    private AcquiredRecord Find(in ConsumeResult delivered) =>
        _unacknowledged.TryGetValue((delivered.Partition, delivered.Offset.Value), out AcquiredRecord? record)
        && IsLocked(record)
        && (record.IsDeliveryOf(delivered) || delivered is { TimestampMs: <= 0, LeaderEpoch.Value: <= 0 })
            ? record
            : throw new InvalidOperationException(
                $"The record {delivered.Partition} at {delivered.Offset} was already acknowledged, "
                + "or its acquisition lock has expired.");

    private bool IsUnacknowledged(AcquiredRecord record) => _unacknowledged.GetValueOrDefault(record.Id) == record;

    private bool TryRemove(AcquiredRecord record) => IsUnacknowledged(record) && _unacknowledged.Remove(record.Id);

    // While records are buffered, polls send no fetch that would carry the acknowledgements. And the locks of those
    // records must not run out before the application has seen them.
    private void SendUnlessFetching()
    {
        HashSet<AcquiredRecord> aging;
        lock (_sessions.Gate)
        {
            if (_fetcher.Buffered.Count == 0)
            {
                return;
            }

            MonotonicTime fresh = Options.Time.Monotonic + (_sessions.LockDuration!.Value * 0.9);
            aging = [.. _fetcher.Buffered.Where(record => record.LockedUntil < fresh)];
        }

        _sessions.SendInBackground(() => aging.Count == 0
            ? []
            : _unacknowledged.Values.Concat(_fetcher.Buffered).Where(aging.Contains).Where(IsLocked));
    }

    private void ThrowIfClosed() =>
        ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, typeof(ShareConsumerSession));

    private List<AcquiredRecord> Take(int max)
    {
        lock (_sessions.Gate)
        {
            // Remove records whose acquisition lock has expired, so that unacknowledged records cannot accumulate.
            foreach (AcquiredRecord record in _unacknowledged.Values.Where(record => !IsLocked(record)).ToList())
            {
                _unacknowledged.Remove(record.Id);
            }

            List<AcquiredRecord> records = _fetcher.Take(max);
            // Records come first: an application that ends at the error would release them, which costs a delivery.
            if (records.Count == 0 && _fetcher.Failure is { } failure)
            {
                _fetcher.Failure = null;
                throw failure;
            }

            // The locks of buffered records began before this poll.
            _renewedAt = records.Count > 0 ? records[0].LockedUntil + -_sessions.LockDuration!.Value : _renewedAt;
            foreach (AcquiredRecord record in records)
            {
                _unacknowledged[record.Id] = record;
            }

            return records;
        }
    }

    // Expired records are not acknowledged: the broker would reject the other records of the same batch with them.
    private void AcknowledgeIfLocked(AcquiredRecord record, Acknowledgement acknowledgement)
    {
        if (IsLocked(record))
        {
            record.Session.Acknowledge(record.Source, record.Offset, acknowledgement);
        }
        else if (acknowledgement != Acknowledgement.Release)
        {
            _sessions.AddFailure(
                record.Source, [record.Record.Offset], ErrorCode.InvalidRecordState, "the lock had expired");
        }
    }

    private bool IsLocked(AcquiredRecord record) => record.IsLocked(Options.Time.Monotonic);

    private void Wake() => _wake.Set();
}
