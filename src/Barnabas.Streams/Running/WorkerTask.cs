using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>A task of a worker, with flow control for its input partitions.</summary>
internal sealed class WorkerTask(
    StreamTask task, TaskStorage? storage, KafkaConsumer consumer, StreamsOptions options)
{
    private readonly HashSet<TopicPartition> _paused = [];

    /// <summary>
    /// The empty queues without more to fetch. Polls fill queues, so this does not change before the next one.
    /// </summary>
    private readonly List<PartitionQueue> _exhausted = [];

    private long? _idleSinceMs;

    public TaskId Id => task.Id;

    public StreamTask Task => task;

    /// <summary>The task's stores on disk; null if they are in memory.</summary>
    public TaskStorage? Storage => storage;

    /// <summary>The offset up to which the stores are restored, by changelog partition.</summary>
    public Dictionary<TopicPartition, long> Restored { get; } = [];

    /// <summary>The sum of the restored changelog offsets, or <see cref="TaskLag.Running"/>.</summary>
    public long OffsetSum => IsRunning ? TaskLag.Running : Restored.Values.Sum();

    /// <summary>Number of unprocessed input records, as far as is known.</summary>
    public long Lag => task.Queues.Sum(queue => Math.Max(
        0, (consumer.EndOffset(queue.Partition)?.Value ?? 0) - (NextOffsetOf(queue)?.Value ?? 0)));

    /// <summary>Whether the stores are restored and the processors initialized.</summary>
    public bool IsRunning { get; private set; }

    public void Start(long nowMs)
    {
        Run(() => task.Initialize(nowMs));
        storage?.HasCaughtUp = true;
        IsRunning = true;
        foreach (PartitionQueue queue in task.Queues)
        {
            consumer.Resume(queue.Partition);
        }
    }

    /// <summary>Flushes the caches of the stores, before a commit.</summary>
    public void PrepareCommit() => Run(task.PrepareCommit);

    /// <inheritdoc cref="StreamTask.ForwardResults"/>
    public void ForwardResults() => Run(task.ForwardResults);

    /// <summary>
    /// Whether the next record can be processed: every input partition has a buffered record, or has had nothing more
    /// to fetch for <see cref="StreamsOptions.TaskIdleMax"/>. Joins thus see records in timestamp order, as far as they
    /// are already written. If it is negative, the task never waits.
    /// </summary>
    public bool IsReady(long nowMs)
    {
        bool isIdle = false;
        if (task.Queues.Count > 1 && options.TaskIdleMax >= TimeSpan.Zero)
        {
            foreach (PartitionQueue queue in task.Queues)
            {
                if (queue.Count == 0)
                {
                    isIdle = true;
                    if (_exhausted.Contains(queue))
                    {
                        continue;
                    }

                    if (HasMore(queue.Partition))
                    {
                        return false;
                    }

                    _exhausted.Add(queue);
                }
            }
        }

        _idleSinceMs = isIdle ? _idleSinceMs ?? nowMs : null;
        return !isIdle || nowMs - _idleSinceMs >= options.TaskIdleMax.TotalMilliseconds;
    }

    /// <summary>
    /// Called after each turn of the task: pauses fetching from partitions with too many buffered records, and resumes
    /// the others.
    /// </summary>
    public void LimitFetching()
    {
        _exhausted.Clear();
        foreach (PartitionQueue queue in task.Queues)
        {
            if (queue.Count > options.BufferedRecordsMax)
            {
                if (_paused.Add(queue.Partition))
                {
                    consumer.Pause(queue.Partition);
                }
            }
            else if (_paused.Remove(queue.Partition))
            {
                consumer.Resume(queue.Partition);
            }
        }
    }

    /// <summary>Adds the offsets and metadata to commit for the input partitions.</summary>
    /// <param name="offsets">The offsets of all tasks.</param>
    public void AddOffsets(Dictionary<TopicPartition, CommittedOffset> offsets)
    {
        foreach (PartitionQueue queue in task.Queues)
        {
            if (NextOffsetOf(queue) is { } offset)
            {
                offsets[queue.Partition] = new CommittedOffset(offset, task.MetadataOf(queue).ToString());
            }
        }
    }

    /// <summary>Called after a commit: also commits the changes of stores on disk.</summary>
    /// <param name="offsets">
    /// The committed offsets of the input partitions; those that are missing remain. None if the commit failed.
    /// </param>
    /// <param name="logged">The offset after the last written record, by changelog partition.</param>
    /// <param name="nowMs">The current time.</param>
    public void Committed(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        IReadOnlyDictionary<TopicPartition, long> logged,
        long nowMs)
    {
        task.Committed(task.Queues.TrueForAll(queue =>
            offsets.ContainsKey(queue.Partition) || NextOffsetOf(queue) is null));
        if (storage is { } kept)
        {
            // Without a commit, the group may have given the task to another member, whose changes these stores lack.
            // They keep their offsets, so that the changelogs are read again from there.
            kept.HasCaughtUp = offsets.Count > 0;
            kept.Commit(offsets.Count == 0 ? [] : ChangelogOffsets(kept, offsets, logged), nowMs);
        }
    }

    /// <summary>Closes the processors and the stores.</summary>
    public void Close() => Run(task.Close);

    private IEnumerable<KeyValuePair<TopicPartition, long>> ChangelogOffsets(
        TaskStorage kept,
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        IReadOnlyDictionary<TopicPartition, long> logged) =>
        task.OwnStores.Where(store => (store.IsLogged || store.ReadsSource) && kept.Keeps(store.Name))
            .Select(store => (store.ReadsSource, Log: new TopicPartition(store.ChangelogTopic, task.Id.Partition)))
            .Select(changelog => KeyValuePair.Create(changelog.Log, changelog.ReadsSource
                ? offsets.GetValueOrDefault(changelog.Log).Offset.Value
                : logged.GetValueOrDefault(changelog.Log)))

            // The worker may have written to this changelog when it had the task earlier. Such an offset is too old.
            .Where(entry => entry.Value > (kept.OffsetOf(entry.Key) ?? 0));

    /// <summary>Runs code of the application.</summary>
    private void Run(Action action)
    {
        try
        {
            action();
        }
        catch (Exception error) when (StreamTask.IsOfApplication(error))
        {
            throw task.FailureOf(error);
        }
    }

    /// <summary>
    /// The offset to commit. If no record is buffered, this is the consumer's position, which can be past control
    /// records such as transaction markers.
    /// </summary>
    private Offset? NextOffsetOf(PartitionQueue queue) =>
        queue.Count == 0 ? consumer.Position(queue.Partition) : queue.NextOffset;

    private bool HasMore(TopicPartition partition) =>
        consumer.ReadableEnd(partition) is not { } end || consumer.Position(partition) is not { } position
        || position.Value < end.Value;
}
