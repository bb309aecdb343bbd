using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The implementation behind the public consumer types. Admits one poll at a time and can be closed at any moment, also
/// during a poll.
/// </summary>
internal sealed class ConsumerSession : IAsyncDisposable
{
    // How often a waiting poll checks for work that is due, such as retries and the next automatic commit.
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromMilliseconds(100);

    // NextAsync waits without a limit; this is only the length of one poll within it.
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(10);

    // Shared by all sessions; never modified.
    private static readonly List<ConsumeResult> NoRecords = [];

    private readonly BrokerConnections _connections;
    private readonly Lock _gate = new();
    private readonly WakeSignal _wake;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Fetcher _fetcher;
    private readonly PositionFinder _positions;
    private readonly OffsetQuery _offsetQuery;
    private readonly GroupSubscription? _group;
    private readonly ConsumerMetrics _metrics;
    private readonly CloseOnce _close;
    // The records of the last poll, which are not processed yet. Those that are handled concurrently know that by
    // themselves.
    private List<ConsumeResult> _polled = NoRecords;
    // The same for NextAsync, which returns single records and reuses this list.
    private readonly List<ConsumeResult> _next = [];
    // What polls return if the application uses it only until the next one.
    private readonly List<ConsumeResult> _reused = [];
    private MonotonicTime _stepDue;
    private CancellationToken _linkedTo;
    private CancellationTokenSource? _linked;
    // The initial capacity of the next poll's list; it probably returns as many records as the last one.
    private int _lastCount;
    private int _busy;
    private bool? _keepsPolled;

    public ConsumerSession(ConsumerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Begin();
        Options = options;
        _close = new CloseOnce(CloseOnceAsync);
        _wake = new WakeSignal(options.Time);
        _connections = new BrokerConnections(options);
        Metadata = new ClusterMetadata(options, _connections, options.AllowAutoCreateTopics) { Updated = Wake };
        _fetcher = new Fetcher(options, _connections, Metadata, _gate, Wake);
        Partitions = new ConsumerPartitions(_gate, _fetcher) { StoresPositions = options.EnableAutoOffsetStore };
        _offsetQuery = new OffsetQuery(options, _connections, Metadata);
        if (options.GroupId is { Length: > 0 })
        {
            _group = new GroupSubscription(options, _connections, Metadata, Partitions, _gate, Wake, Fail);
        }

        Closing = _closing.Token;
        _positions = new PositionFinder(options, Partitions, _group?.Offsets, Metadata, _offsetQuery, Fail, Wake);
        _metrics = new ConsumerMetrics(options, Partitions);
    }

    public ConsumerOptions Options { get; }

    public ClusterMetadata Metadata { get; }

    public ConsumerPartitions Partitions { get; }

    /// <summary>Cancelled when closing begins.</summary>
    public CancellationToken Closing { get; }

    public bool HasGroup => _group is not null;

    /// <summary>Null if the options name no group.</summary>
    public GroupSubscription? Membership => _group;

    public HandlerControl Handlers { get; } = new();

    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public IGroupMember Group => Subscribed.Member;

    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public GroupOffsets GroupOffsets => Subscribed.Offsets;

    private GroupSubscription Subscribed =>
        _group ?? throw new InvalidOperationException("This call requires ConsumerOptions.GroupId.");

    public void Assign(IEnumerable<TopicPartition> partitions)
    {
        ThrowIfClosed();
        List<TopicPartition> wanted = [.. partitions];
        Metadata.Track(wanted.Select(static partition => partition.Topic), only: true);
        _group?.End();
        lock (_gate)
        {
            foreach (TopicPartition dropped in Partitions.All().Except(wanted).Except(_group?.Ended ?? []))
            {
                // If it is assigned again, its position is a new one.
                Partitions.Handling?.Restart(dropped);
            }

            Partitions.Set(wanted);
        }
    }

    public void Subscribe(Subscription subscription)
    {
        ThrowIfClosed();
        GroupSubscription group = Subscribed;
        if (subscription.IsEmpty && Options.StreamsMember is null)
        {
            Assign([]);
            return;
        }

        group.Begin(subscription);
    }

    /// <summary>Returns the next records. Those that earlier polls returned count as processed from now on.</summary>
    public async ValueTask<IReadOnlyList<ConsumeResult>> PollAsync(
        TimeSpan wait, int recordsMax, CancellationToken cancellation, IRecordHandling? handling = null)
    {
        BeginPoll();
        _polled = NoRecords;
        try
        {
            MonotonicTime began = Options.Time.Monotonic;
            MonotonicTime deadline = began + wait;
            List<ConsumeResult> results = NewResults();
            CancellationToken linked = LinkToClosing(cancellation);
            while (true)
            {
                linked.ThrowIfCancellationRequested();
                await StepAsync(linked).ConfigureAwait(false);
                Partitions.Take(results, recordsMax, handling);
                if (results.Count > 0)
                {
                    // Prefetch the next records while the application processes these.
                    _fetcher.Send();
                    _polled = handling is null ? results : NoRecords;
                    _lastCount = results.Count;
                    ClientMetrics.Polled(results, Options.GroupId);
                    ClientMetrics.Finished("poll", Options.GroupId, Options.Time.Monotonic - began);
                    return results;
                }

                TimeSpan left = deadline - Options.Time.Monotonic;
                if (left <= TimeSpan.Zero)
                {
                    ClientMetrics.Finished("poll", Options.GroupId, Options.Time.Monotonic - began);
                    return results;
                }

                await _wake.WaitAsync(left < RecheckInterval ? left : RecheckInterval, linked).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
            when (_closing.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new ObjectDisposedException(nameof(KafkaConsumer), "The consumer was closed during the poll.");
        }
        finally
        {
            EndPoll();
        }
    }

    /// <summary>
    /// Returns the next record, waiting for it without a limit. The previous one counts as processed. Unlike a whole
    /// poll, this keeps positions exact and lets pause and cancellation take effect after each record.
    /// </summary>
    public ValueTask<ConsumeResult> NextAsync(CancellationToken cancellation)
    {
        // Group and commit work depends on time and not on the number of records, so that slow processing does not
        // delay it.
        if (cancellation.IsCancellationRequested || Options.Time.Monotonic >= _stepDue)
        {
            return PollNextAsync(cancellation);
        }

        BeginPoll();
        try
        {
            _polled = NoRecords;
            _next.Clear();
            if (_fetcher.TakeOne(_next))
            {
                _fetcher.Send();
            }

            if (_next.Count > 0)
            {
                _polled = _next;
                ClientMetrics.Polled(_next, Options.GroupId);
                return new ValueTask<ConsumeResult>(_next[0]);
            }
        }
        finally
        {
            EndPoll();
        }

        return PollNextAsync(cancellation);
    }

    /// <summary>
    /// Makes <see cref="NextAsync"/> return the last record again, unless a commit or seek has passed it.
    /// </summary>
    public void UnreadNext()
    {
        if (ReferenceEquals(_polled, _next))
        {
            Unread(_next, from: 0);
        }
    }

    /// <summary>
    /// Changes the position of a partition. A record of it that NextAsync returned then counts as processed.
    /// </summary>
    public void Move(TopicPartition partition, Action<PartitionState> move)
    {
        Partitions.Move(partition, move);
        if (ReferenceEquals(_polled, _next) && _next[0].Partition == partition)
        {
            _polled = NoRecords;
        }
    }

    /// <summary>Stores an offset for the next commit. May be called on any thread.</summary>
    public void StoreOffset(TopicPartition partition, CommittedOffset next)
    {
        if (Options.EnableAutoOffsetStore)
        {
            throw new InvalidOperationException("StoreOffset requires ConsumerOptions.EnableAutoOffsetStore = false.");
        }

        if (_group is null)
        {
            Partitions.Store(partition, next);
        }
        else
        {
            _group.Store(partition, next);
        }
    }

    /// <summary>Commits offsets. Records before them count as processed.</summary>
    public Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, CancellationToken cancellation)
    {
        if (_polled.Count > 0)
        {
            _polled = [.. _polled.Where(record =>
                !offsets.TryGetValue(record.Partition, out CommittedOffset next) || record.Offset >= next.Offset)];
        }

        // Otherwise an automatic commit of what was stored before could go back.
        Partitions.ForEach(state =>
        {
            if (offsets.TryGetValue(state.Partition, out CommittedOffset next) && state.Stored?.Offset < next.Offset)
            {
                state.Stored = next;
            }
        });
        return Subscribed.CommitAsync(offsets, cancellation);
    }

    /// <summary>
    /// Resets positions so that the next poll returns these records again, from index <paramref name="from"/> on.
    /// </summary>
    /// <param name="results">The records that the last poll returned.</param>
    /// <param name="from">The index of the first record that was not processed.</param>
    /// <param name="areFinished">
    /// True if the records before <paramref name="from"/> are processed; false if the application still processes them.
    /// </param>
    public void Unread(IReadOnlyList<ConsumeResult> results, int from, bool areFinished = true)
    {
        _polled = areFinished ? NoRecords : [.. results.Take(from)];
        HashSet<TopicPartition> assigned = [.. Partitions.All()];
        for (int i = from; i < results.Count; i++)
        {
            _group?.Unread(results[i].Partition, new CommittedOffset(results[i].Offset));
            // The first record of each partition determines its new position.
            if (assigned.Remove(results[i].Partition))
            {
                (long offset, LeaderEpoch epoch) = (results[i].Offset.Value, results[i].LeaderEpoch);
                // Only move back: an earlier position was set by a seek.
                Partitions.With(results[i].Partition, state =>
                {
                    if (state.Position > offset)
                    {
                        state.MoveTo(offset, epoch);
                    }

                    return true;
                });
            }
        }
    }

    /// <summary>Makes the next poll return the records of the last poll again.</summary>
    public void UnreadPolled() => Unread(_polled, from: 0);

    /// <summary>The current positions of the partitions that the last poll returned records from.</summary>
    public Dictionary<TopicPartition, CommittedOffset> PolledPositions()
    {
        HashSet<TopicPartition> polled = [.. _polled.Select(static record => record.Partition)];
        Dictionary<TopicPartition, CommittedOffset> positions = Partitions.Positions();
        return polled.Where(positions.ContainsKey).ToDictionary(
            static partition => partition, partition => positions[partition]);
    }

    /// <summary>Marks all returned records as processed and returns the offsets to commit.</summary>
    public Dictionary<TopicPartition, CommittedOffset> FinishPolled()
    {
        _polled = NoRecords;
        return Subscribed.Processed();
    }

    public async Task<IReadOnlyDictionary<TopicPartition, ListedOffset>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted,
        IsolationLevel isolation,
        CancellationToken cancellation)
    {
        foreach (TopicPartition partition in wanted.Keys)
        {
            await Metadata.TopicAsync(partition.Topic, Options.CallTimeout, cancellation).ConfigureAwait(false);
        }

        return await _offsetQuery
            .RunAsync(wanted, isolation, Options.CallTimeout, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Ends a running poll, commits the offsets of processed records if automatic commit is enabled, and leaves the
    /// group. Further calls wait for the first.
    /// </summary>
    /// <param name="keepPolled">True if the records of the last poll do not count as processed.</param>
    /// <param name="cancellation">Stops waiting for the cluster; the consumer is closed nevertheless.</param>
    public Task CloseAsync(bool keepPolled, CancellationToken cancellation)
    {
        lock (_gate)
        {
            _keepsPolled ??= keepPolled;
        }

        return _close.RunAsync(cancellation);
    }

    /// <summary>Closes the consumer; the records of the last poll do not count as processed.</summary>
    public ValueTask DisposeAsync() => new(CloseAsync(keepPolled: true, _close.DisposalLimit?.Invoke() ?? default));

    /// <inheritdoc cref="CloseOnce.DisposalLimit"/>
    public void LimitDisposal(Func<CancellationToken> limit) => _close.DisposalLimit = limit;

    private async Task CloseOnceAsync(CancellationToken cancellation)
    {
        _group?.AutoCommit?.EndTimed();
        await _closing.CancelAsync().ConfigureAwait(false);
        using CancellationTokenSource timer = new(Options.RequestTimeout, Options.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellation);
        bool isPolling = Interlocked.Exchange(ref _busy, 1) != 0;
        if (isPolling)
        {
            // The running poll ends immediately unless it is in application code, such as a rebalance listener.
            await Task.WhenAny(_idle.Task, Task.Delay(Options.RequestTimeout, Options.Time, limit.Token))
                .ConfigureAwait(false);
            isPolling = !_idle.Task.IsCompleted;
        }

        if (_keepsPolled == true)
        {
            Unread(_polled, from: 0);
        }

        try
        {
            // What the next poll would do after the end of a subscription.
            if (_group is not null && !isPolling)
            {
                await _group.ReleaseAsync(limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // The time for closing is over.
        }
        finally
        {
            // Also if the application's rebalance listener has failed.
            await DisconnectAsync(limit.Token).ConfigureAwait(false);
        }
    }

    private async Task DisconnectAsync(CancellationToken limit)
    {
        _metrics.Dispose();
        if (_group is not null)
        {
            await _group.CloseAsync(limit).ConfigureAwait(false);
        }

        await Metadata.DisposeAsync().ConfigureAwait(false);
        await _connections.DisposeAsync().ConfigureAwait(false);
        _linked?.Dispose();
        _wake.Dispose();
        _closing.Dispose();
    }

    private List<ConsumeResult> NewResults()
    {
        if (!Options.ReuseRecordMemory && !Options.ReusePolledList)
        {
            return new List<ConsumeResult>(_lastCount);
        }

        _reused.Clear();
        return _reused;
    }

    private async ValueTask<ConsumeResult> PollNextAsync(CancellationToken cancellation)
    {
        while (true)
        {
            IReadOnlyList<ConsumeResult> polled =
                await PollAsync(PollWait, recordsMax: 1, cancellation).ConfigureAwait(false);
            _stepDue = Options.Time.Monotonic + RecheckInterval;
            if (polled.Count > 0)
            {
                _next.Clear();
                _next.Add(polled[0]);
                _polled = _next;
                return polled[0];
            }
        }
    }

    private void ThrowIfClosed() =>
        ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, typeof(KafkaConsumer));

    private void BeginPoll()
    {
        ThrowIfClosed();
        if (Interlocked.Exchange(ref _busy, 1) != 0)
        {
            ThrowIfClosed();
            throw new InvalidOperationException("Another poll is running. A consumer allows one at a time.");
        }
    }

    private void EndPoll()
    {
        // A full fence: either CloseOnceAsync sees that no poll is running, or this method sees that the consumer is
        // closing.
        Interlocked.Exchange(ref _busy, 0);
        if (_closing.IsCancellationRequested)
        {
            _idle.TrySetResult();
        }
    }

    // Callers nearly always pass the same token, so the linked source is cached.
    private CancellationToken LinkToClosing(CancellationToken cancellation)
    {
        if (!cancellation.CanBeCanceled)
        {
            return _closing.Token;
        }

        if (_linked is null || _linkedTo != cancellation)
        {
            _linked?.Dispose();
            _linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _closing.Token);
            _linkedTo = cancellation;
        }

        return _linked.Token;
    }

    private void Wake() => _wake.Set();

    private void Fail(KafkaException error)
    {
        lock (_gate)
        {
            _fetcher.Failure = error;
        }
    }

    private async ValueTask StepAsync(CancellationToken cancellation)
    {
        if (_group is not null)
        {
            await _group.StepAsync(cancellation).ConfigureAwait(false);
        }

        await _positions.StartAsync(_closing.Token).ConfigureAwait(false);
        _fetcher.Send();
        KafkaException? failure;
        lock (_gate)
        {
            failure = _fetcher.Failure;
            _fetcher.Failure = null;
        }

        if ((failure ?? Metadata.TakeRefusal()) is { } error)
        {
            throw error;
        }

        if (Options.EndReached is { } reached)
        {
            Partitions.TakeEnds(Options.IsolationLevel).ForEach(reached);
        }
    }
}
