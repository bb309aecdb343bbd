using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Reads changelogs into the stores of a worker, one poll at a time, so that its running tasks continue. Changelogs of
/// new active tasks are read to their end, those of standby tasks continuously. Active tasks have priority.
/// </summary>
/// <param name="options">The options of the application.</param>
/// <param name="member">The group member, which knows the committed offsets.</param>
/// <param name="queries">The queries to answer while the cluster is asked for offsets.</param>
internal sealed class StoreRestorer(StreamsOptions options, KafkaConsumer member, WorkerQueries queries)
    : IAsyncDisposable
{
    /// <summary>
    /// The shortest time between two updates of the offsets up to which standby tasks follow source topics.
    /// </summary>
    private static readonly TimeSpan LimitIntervalMin = TimeSpan.FromSeconds(1);

    private readonly Dictionary<TopicPartition, Changelog> _open = [];
    private KafkaConsumer? _consumer;
    private long _limitedMs;

    /// <summary>Whether there are changelogs to read.</summary>
    public bool IsBusy => _open.Count > 0;

    /// <summary>Number of records that remain to be read for active tasks, as far as is known.</summary>
    public long Remaining => _open.Values.Sum(log => Math.Max(0, (log.EndOffset ?? 0) - PositionOf(log)));

    public bool IsRestoring(TaskId task) =>
        _open.Values.Any(log => log.Task.Id == task && log.EndOffset is not null);

    /// <summary>The sum of the end offsets of a task's open changelogs; null if one of them is unknown.</summary>
    public long? EndSumOf(TaskId task) => _open.Values.Where(log => log.Task.Id == task)
        .Aggregate<Changelog, long?>(0, (sum, log) => sum + _consumer?.EndOffset(log.Partition)?.Value);

    /// <summary>The number of changelog records that each store of a task lacks, as far as is known.</summary>
    public IReadOnlyDictionary<string, long> LagsOf(WorkerTask task) => task.Task.OwnStores.ToDictionary(
        static store => store.Name,
        store => _open.Values.Where(log => log.Store == store).Sum(log => Math.Max(
            0, (log.EndOffset ?? _consumer?.EndOffset(log.Partition)?.Value ?? 0) - PositionOf(log))),
        StringComparer.Ordinal);

    /// <summary>
    /// Starts reading the changelogs of a task: up to their current end, or continuously for a standby task. A standby
    /// task that becomes active continues from its current offsets.
    /// </summary>
    public async Task AddAsync(WorkerTask task, bool isStandby, CancellationToken cancellation)
    {
        Dictionary<TopicPartition, StateStore> logged = task.Task.OwnStores
            .Where(static store => store.IsLogged || store.ReadsSource)
            .ToDictionary(store => new TopicPartition(store.ChangelogTopic, task.Id.Partition));
        if (logged.Count == 0)
        {
            return;
        }

        _consumer ??= new KafkaConsumer(options.StoreConsumerOptions());
        Task<List<(TopicPartition Log, long End, long Limit)>> finding = FindEndsAsync(logged, isStandby, cancellation);
        await queries.RunUntilAsync(finding).ConfigureAwait(false);
        List<Changelog> added = [];
        foreach ((TopicPartition partition, long high, long limit) in await finding.ConfigureAwait(false))
        {
            // The limit of a standby task can be older than its store on disk, which must not be cleared for that.
            long end = isStandby ? high : Math.Min(high, limit);
            if (!_open.TryGetValue(partition, out Changelog? log))
            {
                long start = await StartOfAsync(task, logged[partition], partition, end, cancellation)
                    .ConfigureAwait(false);
                log = new Changelog(partition, logged[partition], task, start);
                _open.Add(partition, log);
                added.Add(log);
            }

            log.LimitOffset = isStandby ? Math.Max(limit, log.StartOffset) : limit;
            log.EndOffset = isStandby ? null : end;
        }

        await AssignAsync().ConfigureAwait(false);
        foreach (Changelog log in added)
        {
            _consumer.Seek(log.Partition, new Offset(log.StartOffset));
            log.Task.Restored[log.Partition] = log.StartOffset;
            options.RestoreProgress?.Invoke(log.At(log.StartOffset));
        }

        await FinishAsync().ConfigureAwait(false);
    }

    /// <summary>Stops reading the changelogs of a task.</summary>
    public async ValueTask RemoveAsync(TaskId task)
    {
        List<TopicPartition> removed = [.. _open.Keys.Where(partition => _open[partition].Task.Id == task)];
        if (removed.Count > 0)
        {
            removed.ForEach(partition => _open.Remove(partition));
            await AssignAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Applies the next records to the stores.</summary>
    /// <param name="wait">How long to wait for records.</param>
    public async Task AdvanceAsync(TimeSpan wait, CancellationToken cancellation)
    {
        HashSet<Changelog> advanced = [];
        IReadOnlyList<ConsumeResult> records = await _consumer!.PollAsync(wait, cancellation).ConfigureAwait(false);
        StreamsTelemetry.Restored(options.ApplicationId, records.Count);
        Changelog? current = null;
        foreach (ConsumeResult record in records)
        {
            // A poll returns the records of a partition one after another.
            if (current?.Partition != record.Partition && _open.TryGetValue(record.Partition, out current))
            {
                advanced.Add(current);
            }

            if (current is not null && record.Offset.Value < current.LimitOffset && record.Key is { } key)
            {
                current.Store.Restore(
                    key.ToArray(), record.Value?.ToArray(), record.TimestampMs, record.Headers);
            }
        }

        foreach (Changelog log in advanced)
        {
            log.Task.Restored[log.Partition] = PositionOf(log);
        }

        foreach (IGrouping<WorkerTask, Changelog> ofTask in advanced.GroupBy(static log => log.Task))
        {
            ofTask.Key.Storage?.Commit(
                ofTask.Where(log => ofTask.Key.Storage!.Keeps(log.Store.Name))
                    .Select(log => KeyValuePair.Create(log.Partition, PositionOf(log))),
                options.Time.UnixMilliseconds);
        }

        foreach (IGrouping<WorkerTask, Changelog> ofTask in _open.Values.GroupBy(static log => log.Task)
            .Where(task => task.Key.Storage is { HasCaughtUp: false } && task.All(IsAtEnd)))
        {
            ofTask.Key.Storage!.HasCaughtUp = true;
        }

        foreach (Changelog log in advanced.Where(log => !IsDone(log)))
        {
            options.RestoreProgress?.Invoke(log.At(PositionOf(log)));
        }

        await LimitStandbysAsync(cancellation).ConfigureAwait(false);
        await FinishAsync().ConfigureAwait(false);
    }

    public ValueTask DisposeAsync()
    {
        _open.Clear();
        return AssignAsync();
    }

    /// <summary>
    /// Finds the high watermarks of changelogs, and for source topics the offsets up to which they can be applied.
    /// </summary>
    private async Task<List<(TopicPartition Log, long End, long Limit)>> FindEndsAsync(
        Dictionary<TopicPartition, StateStore> logged, bool isStandby, CancellationToken cancellation)
    {
        List<TopicPartition> logs = [];
        foreach ((TopicPartition log, StateStore store) in logged)
        {
            // Another source of the task may have more partitions.
            if (!store.ReadsSource || log.Partition
                < (await _consumer!.TopicAsync(log.Topic, cancellation).ConfigureAwait(false)).Partitions.Count)
            {
                logs.Add(log);
            }
        }

        // Not the last stable offset: the input offsets of a transaction can be committed before its marker is written
        // to the changelog, and its changes would be missing. An open transaction ends after its timeout at the latest.
        IReadOnlyDictionary<TopicPartition, ListedOffset> ends =
            await _consumer!.ListHighWatermarksAsync(logs, cancellation).ConfigureAwait(false);
        IReadOnlyDictionary<TopicPartition, long> limits =
            await LimitsAsync([.. logs.Where(log => logged[log].ReadsSource)], isStandby, cancellation)
                .ConfigureAwait(false);
        return
        [
            .. ends.Select(end =>
                (end.Key, end.Value.Offset?.Value ?? 0, limits.GetValueOrDefault(end.Key, long.MaxValue))),
        ];
    }

    private bool IsDone(Changelog log) => log.EndOffset is { } end && PositionOf(log) >= end;

    /// <summary>Whether a changelog is read to its current end. This also applies to standby tasks.</summary>
    private bool IsAtEnd(Changelog log) =>
        _consumer!.EndOffset(log.Partition) is { } end && PositionOf(log) >= Math.Min(end.Value, log.LimitOffset);

    /// <summary>The offset up to which the records are applied.</summary>
    private long PositionOf(Changelog log) =>
        Math.Min(log.LimitOffset, _consumer?.Position(log.Partition)?.Value ?? log.StartOffset);

    /// <summary>
    /// The committed offsets of source partitions; 0 if there is none. An active task needs to know what pending
    /// transactions commit. A standby task does not: it would wait for those of an instance that has crashed.
    /// </summary>
    private async Task<IReadOnlyDictionary<TopicPartition, long>> LimitsAsync(
        List<TopicPartition> partitions, bool isStandby, CancellationToken cancellation)
    {
        if (partitions.Count == 0)
        {
            return new Dictionary<TopicPartition, long>();
        }

        IReadOnlyDictionary<TopicPartition, CommittedOffset> committed = await (isStandby
            ? member.CommittedSoFarAsync(partitions, cancellation)
            : member.CommittedAsync(partitions, cancellation)).ConfigureAwait(false);
        return partitions.ToDictionary(
            static partition => partition, partition => committed.GetValueOrDefault(partition).Offset.Value);
    }

    /// <summary>
    /// Lets standby tasks wait at the committed offset of source topics, and regularly asks for the next one.
    /// </summary>
    private async Task LimitStandbysAsync(CancellationToken cancellation)
    {
        List<Changelog> sources =
            [.. _open.Values.Where(static log => log.EndOffset is null && log.Store.ReadsSource)];
        foreach (Changelog log in sources.Where(log => _consumer!.Position(log.Partition)?.Value > log.LimitOffset))
        {
            _consumer!.Pause(log.Partition);
            _consumer.Seek(log.Partition, new Offset(log.LimitOffset));
        }

        long now = options.Time.UnixMilliseconds;
        if (sources.Count > 0
            && now - _limitedMs >= Math.Max(LimitIntervalMin.TotalMilliseconds, options.CommitEvery.TotalMilliseconds))
        {
            _limitedMs = now;
            Task<IReadOnlyDictionary<TopicPartition, long>> finding =
                LimitsAsync([.. sources.Select(static log => log.Partition)], isStandby: true, cancellation);
            await queries.RunUntilAsync(finding).ConfigureAwait(false);
            IReadOnlyDictionary<TopicPartition, long> limits = await finding.ConfigureAwait(false);
            sources.ForEach(log => log.LimitOffset = Math.Max(log.LimitOffset, limits[log.Partition]));
            ResumeWanted();
        }
    }

    /// <summary>Stops reading the changelogs that have been read to their end offset.</summary>
    private async ValueTask FinishAsync()
    {
        List<Changelog> done = [.. _open.Values.Where(IsDone)];
        if (done.Count > 0)
        {
            done.ForEach(log =>
            {
                _open.Remove(log.Partition);
                options.RestoreProgress?.Invoke(log.At(PositionOf(log)));
            });
            await AssignAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The offset at which to start: that of the content on disk, if this belongs to the same changelog, otherwise 0.
    /// </summary>
    private async Task<long> StartOfAsync(
        WorkerTask task, StateStore store, TopicPartition changelog, long end, CancellationToken cancellation)
    {
        if (task.Storage is not { } storage || !storage.Keeps(store.Name))
        {
            return 0;
        }

        TopicInfo topic = await _consumer!.TopicAsync(changelog.Topic, cancellation).ConfigureAwait(false);
        return storage.Continue(store.Name, changelog, topic.Id, end, options.Time.UnixMilliseconds);
    }

    /// <summary>
    /// Assigns the open changelogs to the consumer. Without open changelogs the consumer is closed, since its metadata
    /// would be outdated when the next task arrives.
    /// </summary>
    private async ValueTask AssignAsync()
    {
        if (_open.Count == 0)
        {
            KafkaConsumer? idle = _consumer;
            _consumer = null;
            if (idle is not null)
            {
                await idle.DisposeAsync().ConfigureAwait(false);
            }

            return;
        }

        _consumer!.Assign(_open.Keys);
        ResumeWanted();
    }

    /// <summary>Pauses the changelogs of standby tasks while an active task is restored.</summary>
    private void ResumeWanted()
    {
        bool isRestoring = _open.Values.Any(static log => log.EndOffset is not null);
        foreach (Changelog log in _open.Values)
        {
            if (isRestoring && log.EndOffset is null)
            {
                _consumer!.Pause(log.Partition);
            }
            else
            {
                _consumer!.Resume(log.Partition);
            }
        }
    }
}
