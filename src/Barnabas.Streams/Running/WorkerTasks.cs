using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// The active and standby tasks of a worker. Active tasks are created when their partitions are assigned and closed
/// when these are revoked; standby tasks only follow the changelogs.
/// </summary>
internal sealed class WorkerTasks(
    TaskFactory factory, StreamsOptions options, KafkaConsumer consumer, TaskOutput output, WorkerQueries queries)
    : IAsyncDisposable
{
    private readonly SortedDictionary<TaskId, WorkerTask> _tasks = [];
    private readonly SortedDictionary<TaskId, WorkerTask> _standbys = [];
    private readonly CacheBudget _cache = new(options.CacheBytesMax);
    private readonly StoreRestorer _restorer = new(options, consumer, queries);

    /// <summary>
    /// The requests for the committed offsets of the partitions to add. One for each task, because a response comes
    /// only when no transaction on any of its partitions is pending.
    /// </summary>
    private readonly Dictionary<TaskId, Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>>> _committed = [];

    public IEnumerable<WorkerTask> Running => _tasks.Values.Where(static task => task.IsRunning);

    /// <summary>The running tasks, beginning with the one that follows <paramref name="last"/>.</summary>
    public IEnumerable<WorkerTask> RunningAfter(TaskId last) => Running.OrderBy(task => task.Id.CompareTo(last) <= 0);

    /// <summary>Sets the number of workers that share the memory for caches.</summary>
    public void Share(int workers) => _cache.BytesMax = options.CacheBytesMax / workers;

    public bool AreAllRunning => _tasks.Values.All(static task => task.IsRunning);

    /// <summary>The damage that was found in the stores of a task; null for none.</summary>
    public StoreDamagedException? Damage => options.StoreEngine is null
        ? null
        : _tasks.Values.Concat(_standbys.Values).Select(static task => task.Storage?.Damage)
            .FirstOrDefault(static damage => damage is not null);

    public long RecordsToRestore => _restorer.Remaining;

    /// <summary>Size of the uncommitted changes to stores on disk, in bytes.</summary>
    public long ChangedBytes => Running.Sum(static task => task.Storage?.ChangedBytes ?? 0);

    /// <summary>Number of unprocessed input records by subtopology.</summary>
    public IReadOnlyDictionary<int, long> Lags() => _tasks.Values.GroupBy(static task => task.Id.Subtopology)
        .ToDictionary(static tasks => tasks.Key, static tasks => tasks.Sum(static task => task.Lag));

    /// <summary>Describes the tasks for the application.</summary>
    public IReadOnlyList<LocalTask> Describe() =>
    [
        .. _tasks.Values.Select(task => new LocalTask(
            task.Id, IsStandby: false, task.IsRunning, task.Lag, _restorer.LagsOf(task))),
        .. _standbys.Values.Select(task => new LocalTask(
            task.Id, IsStandby: true, IsRunning: false, Lag: 0, _restorer.LagsOf(task))),
    ];

    /// <summary>
    /// The sum of the restored changelog offsets by task; <see cref="TaskLag.Running"/> for tasks that run here.
    /// </summary>
    public IReadOnlyDictionary<TaskId, long> OffsetSums()
    {
        Dictionary<TaskId, long> sums = factory.UnusedOffsetSums();
        foreach (WorkerTask task in _tasks.Values.Concat(_standbys.Values))
        {
            sums[task.Id] = task.OffsetSum;
        }

        return sums;
    }

    /// <summary>The sum of the end offsets of the changelogs by standby task.</summary>
    public IReadOnlyDictionary<TaskId, long> EndSums() =>
        _standbys.Keys.ToDictionary(static id => id, _restorer.EndSumOf)
            .Where(static entry => entry.Value is not null)
            .ToDictionary(static entry => entry.Key, static entry => entry.Value!.Value);

    public StreamTask TaskOf(TopicPartition partition) => _tasks[factory.IdOf(partition)].Task;

    /// <summary>
    /// Call when partitions are assigned: other members may have committed their offsets since the last request.
    /// </summary>
    public void ForgetCommitted() => _committed.Clear();

    /// <summary>
    /// Adds assigned partitions, which are paused: sets their positions and starts restoring the stores of new tasks.
    /// </summary>
    /// <param name="partitions">
    /// The partitions to add. Added ones are removed from the set. The rest belong to tasks that another worker of this
    /// instance has not closed yet, or have offsets in a pending transaction.
    /// </param>
    /// <param name="cancellation">Cancels the wait for the cluster.</param>
    public async Task AddAsync(HashSet<TopicPartition> partitions, CancellationToken cancellation)
    {
        List<IGrouping<TaskId, TopicPartition>> byTask = [.. partitions.GroupBy(factory.IdOf)];
        await RequestCommittedAsync(byTask, cancellation).ConfigureAwait(false);
        foreach (IGrouping<TaskId, TopicPartition> ofTask in byTask)
        {
            if (await CommittedAsync(ofTask.Key).ConfigureAwait(false) is not { } committed)
            {
                continue;
            }

            if (!_tasks.TryGetValue(ofTask.Key, out WorkerTask? task))
            {
                if (!_standbys.Remove(ofTask.Key, out task) && (task = Create(ofTask.Key)) is null)
                {
                    continue;
                }

                _tasks.Add(ofTask.Key, task);
                await _restorer.AddAsync(task, isStandby: false, cancellation).ConfigureAwait(false);
            }

            foreach (TopicPartition partition in ofTask)
            {
                Add(task, partition, committed.TryGetValue(partition, out CommittedOffset offset) ? offset : null);
            }

            partitions.ExceptWith(ofTask);
        }
    }

    /// <summary>Continues restoring, and starts the tasks whose stores are restored.</summary>
    /// <param name="standbys">The standby tasks that this worker should have.</param>
    /// <param name="added">
    /// The partitions that are still to be added. Their tasks need the stores of former standby tasks.
    /// </param>
    /// <param name="cancellation">Cancels the wait for the cluster.</param>
    public async Task AdvanceAsync(
        IReadOnlySet<TaskId> standbys, IReadOnlySet<TopicPartition> added, CancellationToken cancellation)
    {
        await UpdateStandbysAsync(standbys, [.. added.Select(factory.IdOf)], cancellation).ConfigureAwait(false);
        if (_restorer.IsBusy)
        {
            TimeSpan wait = Running.Any() ? TimeSpan.Zero : StreamWorker.PollWait;
            await _restorer.AdvanceAsync(wait, cancellation).ConfigureAwait(false);
        }

        foreach ((TaskId id, WorkerTask task) in _tasks)
        {
            if (!task.IsRunning && !_restorer.IsRestoring(id))
            {
                task.Start(options.Time.UnixMilliseconds);
            }
        }
    }

    /// <summary>Closes the tasks that read these partitions, without committing them.</summary>
    /// <returns>
    /// The other partitions of these tasks. They remain assigned if one of several topics of a source was deleted, and
    /// their tasks must then be created again.
    /// </returns>
    public async ValueTask<IReadOnlyCollection<TopicPartition>> RemoveAsync(
        IReadOnlyCollection<TopicPartition> partitions)
    {
        List<WorkerTask> removed = [];
        foreach (TaskId id in partitions.Select(factory.IdOf).Distinct())
        {
            if (_tasks.Remove(id, out WorkerTask? task))
            {
                removed.Add(task);
            }
        }

        await CloseAsync(removed).ConfigureAwait(false);
        return [.. removed.SelectMany(static task => task.Task.Queues)
            .Select(static queue => queue.Partition).Except(partitions)];
    }

    /// <summary>The stores that match a query.</summary>
    public IEnumerable<(TaskId Task, StateStore Store)> Stores(StoreQuery query) =>
        (query.WithStandbys ? _tasks.Values.Concat(_standbys.Values) : Running)
        .Where(task => query.Partition is not { } partition || partition == task.Id.Partition)
        .SelectMany(static task => task.Task.OwnStores.Select(store => (task.Id, store)))
        .Where(entry => entry.store.Name == query.Store);

    /// <summary>Closes all tasks, without committing them.</summary>
    public ValueTask ClearAsync()
    {
        List<WorkerTask> all = [.. _tasks.Values, .. _standbys.Values];
        _tasks.Clear();
        _standbys.Clear();
        return CloseAsync(all);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await ClearAsync().ConfigureAwait(false);
        }
        finally
        {
            await _restorer.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Requests the committed offsets of new tasks, and waits briefly for them. The cluster responds only after pending
    /// transactions on their partitions have ended, for which other tasks do not wait.
    /// </summary>
    private async ValueTask RequestCommittedAsync(
        List<IGrouping<TaskId, TopicPartition>> byTask, CancellationToken cancellation)
    {
        List<Task> requested = [];
        foreach (IGrouping<TaskId, TopicPartition> ofTask in byTask.Where(task => !_committed.ContainsKey(task.Key)))
        {
            Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> request =
                consumer.CommittedAsync([.. ofTask], cancellation);
            _committed.Add(ofTask.Key, request);
            requested.Add(request);
        }

        if (requested.Count > 0)
        {
            // Usually the responses come at once.
            await queries.RunUntilAsync(Task.WhenAny(
                Task.WhenAll(requested), Task.Delay(StreamWorker.PollWait, options.Time, cancellation)))
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the committed offsets of a new task; null if they are not known yet.</summary>
    private async ValueTask<IReadOnlyDictionary<TopicPartition, CommittedOffset>?> CommittedAsync(TaskId id)
    {
        Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> request = _committed[id];
        if (!request.IsCompleted)
        {
            return null;
        }

        _committed.Remove(id);
        try
        {
            return await request.ConfigureAwait(false);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            // The next call asks again.
            return null;
        }
    }

    private async ValueTask UpdateStandbysAsync(
        IReadOnlySet<TaskId> wanted, HashSet<TaskId> added, CancellationToken cancellation)
    {
        foreach (TaskId removed in _standbys.Keys.Where(id => !wanted.Contains(id) && !added.Contains(id)).ToList())
        {
            _standbys.Remove(removed, out WorkerTask? standby);
            await CloseAsync(standby!).ConfigureAwait(false);
        }

        foreach (TaskId id in wanted.Where(id => !_standbys.ContainsKey(id) && !_tasks.ContainsKey(id)))
        {
            if (Create(id) is { } standby)
            {
                _standbys.Add(id, standby);
                await _restorer.AddAsync(standby, isStandby: true, cancellation).ConfigureAwait(false);
            }
        }
    }

    private WorkerTask? Create(TaskId id)
    {
        try
        {
            return factory.Create(id, output.Add, _cache) is var (task, storage)
                ? new WorkerTask(task, storage, consumer, options)
                : null;
        }
        catch (Exception error) when (StreamTask.IsOfApplication(error))
        {
            throw new StreamsException($"Task {id} could not be created: {error.Message}", error);
        }
    }

    private void Add(WorkerTask task, TopicPartition partition, CommittedOffset? committed)
    {
        factory.AddPartition(task.Task, partition);
        if (committed is { } offset)
        {
            consumer.Seek(partition, offset.Offset);
            task.Task.Resume(partition, CommitMetadata.Parse(offset.Metadata));
        }
        else
        {
            SeekToStart(partition);
        }

        if (task.IsRunning)
        {
            consumer.Resume(partition);
        }
    }

    /// <summary>
    /// Closes tasks. If a processor throws, the stores and the other tasks are closed all the same, and the first error
    /// is rethrown.
    /// </summary>
    private async ValueTask CloseAsync(IEnumerable<WorkerTask> tasks)
    {
        FirstFailure failure = default;
        foreach (WorkerTask task in tasks)
        {
            try
            {
                await CloseAsync(task).ConfigureAwait(false);
            }
            catch (Exception error)
            {
                failure.Add(error);
            }
        }

        failure.ThrowIfAny();
    }

    private async ValueTask CloseAsync(WorkerTask task)
    {
        try
        {
            if (task.IsRunning)
            {
                task.Close();
            }
            else
            {
                await _restorer.RemoveAsync(task.Id).ConfigureAwait(false);
            }
        }
        finally
        {
            factory.Close(task.Id, task.Storage);
        }
    }

    private void SeekToStart(TopicPartition partition)
    {
        switch (factory.ResetOf(partition.Topic))
        {
            case AutoOffsetReset.Earliest:
                consumer.SeekToBeginning(partition);
                break;
            case AutoOffsetReset.Latest:
                consumer.SeekToEnd(partition);
                break;
            case var reset:
                throw new StreamsException(
                    $"{partition} has no committed offset. Set AutoOffsetReset to Earliest or Latest, not {reset}.");
        }
    }
}
