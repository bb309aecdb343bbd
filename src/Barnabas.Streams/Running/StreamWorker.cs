using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// A member of the application's group and the tasks assigned to it. One loop fetches input, processes it, sends the
/// output and commits; tasks and their stores are used only from this loop.
/// </summary>
internal sealed class StreamWorker : IRebalanceListener, IAsyncDisposable
{
    /// <summary>The longest poll. It also limits the delay of commits, punctuations and queries.</summary>
    public static readonly TimeSpan PollWait = TimeSpan.FromMilliseconds(50);

    /// <summary>Maximum number of records that a task processes before the next task gets its turn.</summary>
    private const int TurnRecordsMax = 1000;

    /// <summary>
    /// For how long tasks are processed at least before the next commit, in milliseconds, even if the commit interval
    /// is shorter.
    /// </summary>
    private const long RoundMinMs = 10;

    /// <summary>
    /// How often the changelog offsets reported to the group and the lags are updated, in milliseconds.
    /// </summary>
    private const long ReportIntervalMs = 1000;

    private readonly StreamsOptions _options;
    private readonly IGroupRole _role;
    private readonly KafkaConsumer _consumer;
    private readonly TaskOutput _output;
    private readonly WorkerTasks _tasks;
    private readonly RepartitionPurge _purge;
    private readonly HashSet<TopicPartition> _added = [];
    private readonly WorkerQueries _queries;
    private readonly Action _stateChanged;
    private readonly TimeSpan _roundMax;
    private readonly WorkerWatch _watch;
    private readonly CancellationToken _deadline;
    private TimeSpan _wait = PollWait;
    private TaskId _lastTurn;
    private volatile IReadOnlyDictionary<TaskId, long> _offsetSums = new Dictionary<TaskId, long>();
    private volatile IReadOnlyDictionary<TaskId, long> _endSums = new Dictionary<TaskId, long>();
    private GroupView _view = GroupView.Empty;
    private long _nextRebalanceMs = TaskAssignment.Never;
    private long _reportedMs;
    private long _committedMs;
    private bool _hasJoined;
    private int _workers = 1;

    /// <param name="number">The number of this worker in the instance, from 1.</param>
    /// <param name="factory">Creates the tasks.</param>
    /// <param name="settings">What this member reports to the group, except the offsets of its stores.</param>
    /// <param name="roleFor">Creates this member's side of the group protocol.</param>
    /// <param name="options">The options of the application.</param>
    /// <param name="sources">The source topics of the application.</param>
    /// <param name="transactionalId">The producer's transactional id; null for at-least-once.</param>
    /// <param name="stateChanged">Called when <see cref="IsRunning"/> changes.</param>
    /// <param name="deadline">Cancelled when the time for stopping is over; ends all waiting.</param>
    public StreamWorker(
        int number,
        TaskFactory factory,
        AssignorSettings settings,
        Func<AssignorSettings, IGroupRole> roleFor,
        StreamsOptions options,
        SourceTopics sources,
        string? transactionalId,
        Action stateChanged,
        CancellationToken deadline)
    {
        _deadline = deadline;
        _stateChanged = stateChanged;
        _options = options;
        _role = roleFor(settings with { OffsetSums = () => _offsetSums, EndSums = () => _endSums });
        _offsetSums = factory.UnusedOffsetSums();
        ConsumerOptions consumer =
            _role.Join(options.ConsumerOptions(number)) with { AutoOffsetResetOf = factory.ResetOf };
        _consumer = new KafkaConsumer(consumer);
        _roundMax = consumer.PollIntervalMax / 2;
        _consumer.LimitDisposal(() => deadline);
        _watch = new WorkerWatch(options, consumer.PollIntervalMax, deadline);
        _output = new TaskOutput(options, transactionalId) { Deadline = deadline };
        _queries = new WorkerQueries(query => _tasks!.Stores(query));
        _tasks = new WorkerTasks(factory, options, _consumer, _output, _queries);
        _purge = new RepartitionPurge(options, sources.IsRepartition);
        sources.Subscribe(_consumer, this);
    }

    /// <summary>Whether the group has assigned tasks to this member and all of them are processing.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>Whether processing is paused. The member stays in the group.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The result of the last rebalance for this member.</summary>
    public GroupView View => _role.View;

    /// <summary>Number of changelog records that remain to be read into its stores.</summary>
    public long RecordsToRestore { get; private set; }

    /// <summary>Number of unprocessed input records by subtopology. Updated about once per second.</summary>
    public IReadOnlyDictionary<int, long> Lags { get; private set; } = new Dictionary<int, long>();

    /// <summary>The tasks of this worker. Updated about once per second.</summary>
    public IReadOnlyList<LocalTask> Tasks { get; private set; } = [];

    /// <inheritdoc cref="WorkerWatch.Stuck"/>
    public string? Stuck => _watch.Stuck;

    /// <summary>Sets the number of workers that share the memory limits.</summary>
    public void Share(int workers)
    {
        _workers = workers;
        _tasks.Share(workers);
    }

    /// <summary>Runs the loop until stopped, then commits.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        _committedMs = _options.Time.UnixMilliseconds;
        try
        {
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    await AdvanceAsync().ConfigureAwait(false);
                }
                catch (Exception error) when (RestartCause(error) is { } cause)
                {
                    await RestartTasksAsync(cause).ConfigureAwait(false);
                }
            }

            await CommitAsync(isLast: true).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_deadline.IsCancellationRequested)
        {
            ReportUncommitted(new KafkaException(
                ErrorCode.RequestTimedOut, "the deadline for stopping is over, and output may not have been written"));
        }
        catch (Exception error) when (stop.IsCancellationRequested && RestartCause(error) is { } cause)
        {
            // Another instance reprocesses what could not be committed.
            ReportUncommitted(cause);
        }
    }

    /// <summary>The topics that the worker knows, which include all of its sources.</summary>
    public IReadOnlyDictionary<string, TopicInfo> KnownTopics => _consumer.KnownTopics;

    /// <summary>
    /// Runs a query between two records, or while the worker waits for the cluster. After the worker has stopped, the
    /// result is empty.
    /// </summary>
    public Task<List<(int Partition, TResult Result)>> QueryAsync<TResult>(
        StoreQuery query, Func<StateStore, TResult> read, CancellationToken cancellation) =>
        _queries.QueryAsync(query, read, cancellation);

    public ValueTask OnAssignedAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        _hasJoined = true;
        _tasks.ForgetCommitted();
        foreach (TopicPartition partition in partitions)
        {
            _consumer.Pause(partition);

            // The position is set when the partition is added to its task. Without any, each poll would look for one,
            // and fail while a transaction on it is pending.
            _consumer.Seek(partition, new Offset(0));
            _added.Add(partition);
        }

        return default;
    }

    public async ValueTask OnRevokedAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        try
        {
            await CommitAsync().ConfigureAwait(false);
        }
        catch (Exception error) when (RestartCause(error) is { } cause)
        {
            // Also the tasks that remain here.
            await RestartTasksAsync(cause).ConfigureAwait(false);
        }

        _added.ExceptWith(partitions);
        await OnAssignedAsync(await _tasks.RemoveAsync(partitions).ConfigureAwait(false), cancellation)
            .ConfigureAwait(false);
    }

    public async ValueTask OnLostAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        ReportRestart(new KafkaException(
            ErrorCode.UnknownMemberId, "The group has removed this worker, and may have given its tasks to others."));
        await DiscardTasksAsync().ConfigureAwait(false);
        _added.ExceptWith(partitions);
    }

    /// <summary>Asks the group to stop all instances. Gives up after the request timeout.</summary>
    public async Task StopApplicationAsync()
    {
        try
        {
            await DiscardTasksAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Closing a processor may fail too; the original failure is reported instead.
        }

        if (_role.RequestStop())
        {
            return;
        }

        _consumer.EnforceRebalance();
        long began = _options.Time.GetTimestamp();
        while (_role.View.Error != AssignmentError.Stop
            && _options.Time.GetElapsedTime(began) < _options.RequestTimeout)
        {
            await _consumer.PollAsync(PollWait, _deadline).ConfigureAwait(false);
        }
    }

    /// <summary>Call before a worker is closed that will not be replaced.</summary>
    public void LeaveForGood() => _role.LeaveForGood();

    public async ValueTask DisposeAsync()
    {
        try
        {
            // Closing calls processors, which may throw. The consumer must be closed even then, so that the member
            // leaves the group.
            await _tasks.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _queries.Close();
            _watch.Dispose();
            await _purge.Purging.WaitAsync(_deadline).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _output.DisposeAsync().ConfigureAwait(false);
            await _consumer.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task AdvanceAsync()
    {
        // Must come first: partitions are revoked only during a poll.
        Buffer(await _consumer.PollAsync(_wait, _deadline).ConfigureAwait(false));
        _watch.Polled();
        ApplyGroupView();
        if (_added.Count > 0)
        {
            await _tasks.AddAsync(_added, _deadline).ConfigureAwait(false);
        }

        await _tasks.AdvanceAsync(_view.Standbys, _added, _deadline).ConfigureAwait(false);
        RecordsToRestore = _tasks.RecordsToRestore;
        bool hasBacklog = await ProcessAsync().ConfigureAwait(false);
        _queries.Run();
        ThrowIfDamaged();
        if (_options.Time.UnixMilliseconds - _committedMs >= _options.CommitEvery.TotalMilliseconds
            || _tasks.ChangedBytes > _options.UncommittedBytesMax / _workers
            || _tasks.Running.Any(static task => task.Task.CommitRequested))
        {
            await CommitAsync().ConfigureAwait(false);
        }

        hasBacklog = hasBacklog || await WaitForRoomAsync().ConfigureAwait(false);
        _wait = hasBacklog || !_tasks.AreAllRunning ? TimeSpan.Zero : PollWait;
        SetRunning(_hasJoined && _view.IsAssigned && _tasks.AreAllRunning && _added.Count == 0);
    }

    private void Buffer(IReadOnlyList<ConsumeResult> records)
    {
        TopicPartition partition = default;
        StreamTask? task = null;
        try
        {
            foreach (ConsumeResult record in records)
            {
                if (task is null || record.Partition != partition)
                {
                    partition = record.Partition;
                    task = _tasks.TaskOf(partition);
                }

                task.Add(record);
            }
        }
        catch (Exception error) when (task is not null && StreamTask.IsOfApplication(error))
        {
            // The first record of a partition is already deserialized.
            throw task.FailureOf(error);
        }
    }

    /// <summary>Applies the latest rebalance result, and updates what is reported to the group.</summary>
    private void ApplyGroupView()
    {
        if (!ReferenceEquals(_view, _role.View))
        {
            _view = _role.View;
            _nextRebalanceMs = _view.NextRebalanceMs;
        }

        long now = _options.Time.UnixMilliseconds;
        _role.ThrowIfFailed(now);
        if (now >= _nextRebalanceMs)
        {
            _nextRebalanceMs = TaskAssignment.Never;
            _consumer.EnforceRebalance();
        }

        if (now - _reportedMs >= ReportIntervalMs || _added.Count > 0)
        {
            _reportedMs = now;
            _offsetSums = _tasks.OffsetSums();
            _endSums = _tasks.EndSums();
            Lags = _tasks.Lags();
            Tasks = _tasks.Describe();
        }
    }

    /// <summary>
    /// Processes up to <see cref="TurnRecordsMax"/> records of each task. Ends earlier if a commit is due or the next
    /// poll would be late; the next call then continues with the next task. Returns whether more records may wait.
    /// </summary>
    private async ValueTask<bool> ProcessAsync()
    {
        bool hasBacklog = false;
        long now = _options.Time.UnixMilliseconds;
        long endMs = Math.Max(now + RoundMinMs, Math.Min(
            _committedMs + (long)_options.CommitEvery.TotalMilliseconds, now + (long)_roundMax.TotalMilliseconds));
        foreach (WorkerTask task in _tasks.RunningAfter(_lastTurn))
        {
            int records = Process(task, endMs);
            StreamsTelemetry.Processed(_options.ApplicationId, task.Task, records);
            task.LimitFetching();
            await SendAsync().ConfigureAwait(false);
            _lastTurn = task.Id;
            hasBacklog |= records == TurnRecordsMax;
            now = _options.Time.UnixMilliseconds;
            if (now >= endMs)
            {
                return true;
            }
        }

        return hasBacklog;
    }

    /// <summary>One turn of a task. Returns the number of processed records.</summary>
    private int Process(WorkerTask task, long endMs)
    {
        int records = 0;
        long now = _options.Time.UnixMilliseconds;
        bool makesCalls = task.Task.MakesCalls;
        _watch.Enter(task.Task);
        try
        {
            task.Task.ForwardResults();
            while (!IsPaused && records < TurnRecordsMax && now < endMs && !(makesCalls && task.Task.IsFull)
                && task.IsReady(now) && task.Task.Process(now))
            {
                records++;
                task.Task.Punctuate(PunctuationType.StreamTime, now);
                _queries.Run();
                now = _options.Time.UnixMilliseconds;
            }

            if (!IsPaused && task.Task.NextPunctuationMs <= now)
            {
                task.Task.Punctuate(PunctuationType.WallClockTime, now);
            }
        }
        catch (Exception error) when (StreamTask.IsOfApplication(error))
        {
            throw task.Task.FailureOf(error);
        }
        finally
        {
            _watch.Enter(null);
        }

        return records;
    }

    private Task SendAsync() =>
        _output.Count > 0 ? _queries.RunUntilAsync(_output.SendAsync(_deadline).AsTask()) : Task.CompletedTask;

    /// <summary>
    /// If the asynchronous operators of a task are full, waits for a result instead of for input. Returns whether so.
    /// </summary>
    private async ValueTask<bool> WaitForRoomAsync()
    {
        if (!_tasks.Running.Any(static task => task.Task.MakesCalls && task.Task.IsFull))
        {
            return false;
        }

        using CancellationTokenSource waited = new();
        await _queries.RunUntilAsync(Task.WhenAny(
            _tasks.Running.SelectMany(static task => task.Task.Awaited)
                .Append(Task.Delay(PollWait, _options.Time, waited.Token)))).ConfigureAwait(false);
        await waited.CancelAsync().ConfigureAwait(false);
        return true;
    }

    /// <summary>Flushes the caches of a task and finishes its calls; each can cause the other.</summary>
    private async ValueTask FinishRecordsAsync(WorkerTask task)
    {
        try
        {
            while (true)
            {
                _watch.Enter(task.Task);
                task.ForwardResults();
                if (!task.Task.Awaited.Any())
                {
                    task.PrepareCommit();
                }

                if (task.Task.Awaited.ToArray() is not { Length: > 0 } calls)
                {
                    return;
                }

                await SendAsync().ConfigureAwait(false);
                await _queries.RunUntilAsync(Task.WhenAny(calls).WaitAsync(_deadline)).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_deadline.IsCancellationRequested)
        {
            _watch.ReportAbandoned();
            throw;
        }
        finally
        {
            _watch.Enter(null);
        }
    }

    private async Task CommitAsync(bool isLast = false)
    {
        Dictionary<TopicPartition, CommittedOffset> offsets = [];
        List<WorkerTask> tasks = [.. _tasks.Running.Where(static task => task.Task.NeedsCommit)];
        long began = _options.Time.GetTimestamp();
        foreach (WorkerTask task in tasks)
        {
            await FinishRecordsAsync(task).ConfigureAwait(false);
            task.AddOffsets(offsets);
        }

        ThrowIfDamaged();
        if (tasks.Count > 0)
        {
            Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> committing =
                _output.CommitAsync(_consumer, offsets, _deadline);
            await _queries.RunUntilAsync(committing).ConfigureAwait(false);
            IReadOnlyDictionary<TopicPartition, CommittedOffset> committed = await committing.ConfigureAwait(false);
            long now = _options.Time.UnixMilliseconds;
            tasks.ForEach(task => task.Committed(committed, _output.Logged, now));
            _purge.Committed(committed);
            if (isLast && committed.Count == 0 && offsets.Count > 0)
            {
                ReportUncommitted(new KafkaException(
                    ErrorCode.CoordinatorNotAvailable, "the coordinator did not accept them"));
            }

            StreamsTelemetry.Committed(_options.ApplicationId, _options.Time.GetElapsedTime(began));
        }

        _committedMs = _options.Time.UnixMilliseconds;
    }

    /// <summary>Discards everything since the last commit and restarts the tasks from the committed offsets.</summary>
    private async Task RestartTasksAsync(KafkaException cause)
    {
        ReportRestart(cause);
        await DiscardTasksAsync().ConfigureAwait(false);
        await OnAssignedAsync(_consumer.Assignment, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>A processor or a query may have caught the exception.</summary>
    private void ThrowIfDamaged()
    {
        if (_tasks.Damage is { } damage)
        {
            throw damage;
        }
    }

    /// <summary>Why the tasks restart after this error; null if that does not help.</summary>
    private KafkaException? RestartCause(Exception error) => error switch
    {
        KafkaException known when CanRestart(known) => known,
        StreamsException { IsOfWholeApplication: true } => null,
        _ => (error as StoreDamagedException ?? _tasks.Damage) is { } damage
            ? new KafkaException(ErrorCode.KafkaStorageError, damage.Message, inner: damage)
            : null,
    };

    private void ReportUncommitted(KafkaException cause) =>
        _options.Warn(ClientEvent.CommitFailed(_options.ApplicationId, cause, isLast: true));

    private void ReportRestart(KafkaException cause)
    {
        StreamsTelemetry.Restarted(_options.ApplicationId, cause);
        _options.TasksRestarted?.Invoke(cause);
    }

    private async Task DiscardTasksAsync()
    {
        SetRunning(false);
        await _tasks.ClearAsync().ConfigureAwait(false);
        await _output.ResetAsync().ConfigureAwait(false);
    }

    private void SetRunning(bool isRunning)
    {
        if (isRunning != IsRunning)
        {
            IsRunning = isRunning;
            _stateChanged();
        }
    }

    /// <summary>
    /// Whether the tasks can restart after this error: the cluster was unavailable, the member was removed from the
    /// group, its producer was fenced or has expired, or its transaction was aborted after a timeout
    /// (INVALID_TXN_STATE). Other errors would occur again.
    /// </summary>
    internal static bool CanRestart(KafkaException error) => error.IsRetriable || error.ErrorCode
        is ErrorCode.IllegalGeneration or ErrorCode.UnknownMemberId or ErrorCode.RebalanceInProgress
            or ErrorCode.FencedMemberEpoch or ErrorCode.StaleMemberEpoch
            or ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch or ErrorCode.UnknownProducerId
            or ErrorCode.InvalidProducerIdMapping or ErrorCode.OutOfOrderSequenceNumber
            or ErrorCode.TransactionAbortable or ErrorCode.InvalidTxnState;
}
