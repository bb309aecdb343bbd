using System.Collections.Concurrent;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Maintains the global stores of an instance: reads all partitions of their topics, up to the end before any task
/// starts and then for as long as the instance runs. Stores on disk continue from their stored offsets.
/// </summary>
internal sealed class GlobalTables : IAsyncDisposable
{
    private readonly Topology _topology;
    private readonly StreamsOptions _options;
    private readonly TaskFolders _folders;
    private readonly StreamTask? _task;
    private readonly TaskStorage? _storage;
    private readonly Lock _storageGate = new();
    private readonly Dictionary<string, GlobalStore> _byTopic;
    private readonly HashSet<string> _inMemory;
    private readonly ConcurrentDictionary<string, SharedBytes> _bytes = new(StringComparer.Ordinal);
    private KafkaConsumer? _consumer;
    private volatile bool _isRestored;

    public GlobalTables(Topology topology, StreamsOptions options, TaskFolders folders)
    {
        _topology = topology;
        _options = options;
        _folders = folders;
        _byTopic = topology.GlobalStores.Values.ToDictionary(static store => store.Topic, StringComparer.Ordinal);
        _inMemory = [.. topology.GlobalStores.Values.Select(static store => store.Builder)
            .Where(static store => store.InMemory)
            .SelectMany(static store => new[] { store.Name, TimedBytes.NameOfOrder(store.Name) })];
        if (_byTopic.Count > 0)
        {
            folders.TryOpen(TaskId.Global, out _storage);
            try
            {
                IEnumerable<NodeDefinition> nodes = topology.Nodes.Where(node => topology.IsGlobal(node.Name));
                _task = new StreamTask(
                    NewBuilder().Build(nodes, NewContext(), Open), new Dictionary<string, StateStore>());
            }
            catch
            {
                folders.Close(TaskId.Global, _storage);
                throw;
            }
        }
    }

    /// <summary>Number of records that remain to be read until the stores are restored.</summary>
    public long RecordsToRestore { get; private set; }

    /// <summary>True if the stores on disk have turned out to be corrupt.</summary>
    public bool AreDamaged => _storage?.Damage is not null;

    /// <summary>The content of a global store, shared by all tasks.</summary>
    public IOrderedBytes Open(string name) => _bytes.GetOrAdd(name, Share);

    /// <summary>
    /// A view of a global store for one reader; null if there is no global store with this name, or if it is not
    /// restored yet.
    /// </summary>
    public StateStore? View(string name) => _isRestored && _topology.GlobalStores.ContainsKey(name)
        ? NewBuilder().BuildGlobalStores(NewContext(), Open)[name]
        : null;

    /// <summary>Restores the global stores up to the current end offsets of their topics.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        if (_task is null)
        {
            return;
        }

        _consumer = new KafkaConsumer(_options.StoreConsumerOptions());
        List<TopicPartition> partitions = [];
        Dictionary<string, Uuid> ids = [];
        foreach (string topic in _byTopic.Keys)
        {
            TopicInfo info = await _consumer.TopicAsync(topic, cancellation).ConfigureAwait(false);
            ids.Add(topic, info.Id);
            partitions.AddRange(Enumerable.Range(0, info.Partitions.Count)
                .Select(partition => new TopicPartition(topic, partition)));
        }

        partitions.ForEach(partition => _task.AddPartition(_byTopic[partition.Topic].Source, partition));
        _task.Initialize(_options.Time.UnixMilliseconds);
        IReadOnlyDictionary<TopicPartition, ListedOffset> ends = await _consumer.ListOffsetsAsync(
            partitions.ToDictionary(static partition => partition, static _ => OffsetSpec.Latest), cancellation)
            .ConfigureAwait(false);
        _consumer.Assign(partitions);
        foreach (IGrouping<string, TopicPartition> topic in partitions.GroupBy(static partition => partition.Topic)
            .Where(topic => IsOnDisk(topic.Key)))
        {
            ResumeFromDisk(_consumer, topic, ids[topic.Key], ends);
        }

        await RestoreAsync(_consumer, _task, ends, cancellation).ConfigureAwait(false);
        _storage?.HasCaughtUp = true;
        _isRestored = true;
    }

    /// <summary>Applies new records of the topics until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (_consumer is not null && !cancellation.IsCancellationRequested)
        {
            await AdvanceAsync(_consumer, _task!, CancellationToken.None).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            // Closing calls processors, which may throw.
            _task?.Close();
        }
        finally
        {
            try
            {
                CloseStores();
            }
            finally
            {
                if (_consumer is not null)
                {
                    await _consumer.DisposeAsync().ConfigureAwait(false);
                }
            }
        }
    }

    private async Task RestoreAsync(
        KafkaConsumer consumer,
        StreamTask task,
        IReadOnlyDictionary<TopicPartition, ListedOffset> ends,
        CancellationToken cancellation)
    {
        List<StoreProgress> open = [.. ends.Select(end => new StoreProgress(
            _byTopic[end.Key.Topic].Builder.Name, TaskId.Global, end.Key,
            PositionOf(end.Key), end.Value.Offset?.Value ?? 0, PositionOf(end.Key)))];
        List<StoreProgress> changed = open;
        while (true)
        {
            RecordsToRestore = open.Sum(static log => Math.Max(0, log.EndOffset!.Value - log.Offset));
            changed.ForEach(log => _options.RestoreProgress?.Invoke(log));
            open.RemoveAll(static log => log.IsComplete);
            if (open.Count == 0)
            {
                return;
            }

            await AdvanceAsync(consumer, task, cancellation).ConfigureAwait(false);
            List<StoreProgress> before = open;
            open = [.. before.Select(log => log with { Offset = PositionOf(log.Changelog) })];
            changed = [.. open.Except(before)];
        }

        long PositionOf(TopicPartition partition) => consumer.Position(partition)?.Value ?? 0;
    }

    private void CloseStores()
    {
        foreach (SharedBytes bytes in _bytes.Values)
        {
            bytes.Close();
        }

        _folders.Close(TaskId.Global, _storage);
    }

    private TaskContext NewContext() =>
        new(TaskId.Global, static (in _) => { }, new CacheBudget(0)) { Dropped = _options.RecordDropped };

    private TaskBuilder NewBuilder() => new(
        _topology, _options.ApplicationId, _options.ErrorHandler is null ? null : Handle, _options.DeadLetters,
        _options.DslStoreFormat);

    /// <summary>
    /// Passes an error to the application with a copy of the record, whose memory the consumer uses again.
    /// </summary>
    private ErrorResponse Handle(ErrorContext error) => _options.ErrorHandler!(error.Source is not { } source
        ? error
        : error with
        {
            Source = source with
            {
                Key = source.Key?.ToArray().AsMemoryOrNull(),
                Value = source.Value?.ToArray().AsMemoryOrNull(),
            },
        });

    private SharedBytes Share(string name) => _storage is null || _inMemory.Contains(name)
        ? new SharedBytes(new MemoryBytes(), new Lock())
        : new SharedBytes(
            _storage.Open(name, _topology.KeepsHeaders(name, _options.DslStoreFormat)), _storageGate);

    private bool IsOnDisk(string topic) => _storage?.Keeps(_byTopic[topic].Builder.Name) == true;

    /// <summary>
    /// Continues from the offsets of the content on disk. If the topic was recreated, the store is cleared. This is
    /// detected by a different topic id, or by an end offset below the stored one, since brokers before 2.8 have no
    /// topic ids.
    /// </summary>
    private void ResumeFromDisk(
        KafkaConsumer consumer,
        IGrouping<string, TopicPartition> topic,
        Uuid id,
        IReadOnlyDictionary<TopicPartition, ListedOffset> ends)
    {
        Dictionary<TopicPartition, long> stored = topic
            .ToDictionary(static partition => partition, partition => _storage!.OffsetOf(partition) ?? 0);
        if (_storage!.TopicIdOf(topic.Key) != id || stored.Any(entry => entry.Value > ends[entry.Key].Offset?.Value))
        {
            _storage.Clear(_byTopic[topic.Key].Builder.Name);
            _storage.SetTopicId(topic.Key, id);
            _storage.Commit(
                stored.Keys.Select(static partition => KeyValuePair.Create(partition, 0L)),
                _options.Time.UnixMilliseconds);
            return;
        }

        foreach ((TopicPartition partition, long offset) in stored.Where(static entry => entry.Value > 0))
        {
            consumer.Seek(partition, new Offset(offset));
        }
    }

    private async Task AdvanceAsync(KafkaConsumer consumer, StreamTask task, CancellationToken cancellation)
    {
        // A query may have found it.
        if (_storage?.Damage is { } damage)
        {
            throw damage;
        }

        HashSet<TopicPartition> advanced = [];
        foreach (ConsumeResult record in await consumer.PollAsync(StreamWorker.PollWait, cancellation)
            .ConfigureAwait(false))
        {
            task.Add(record);
            advanced.Add(record.Partition);
        }

        while (task.Process(_options.Time.UnixMilliseconds))
        {
            // Processing a record writes it to its store.
        }

        if (_storage is not null && advanced.Count > 0)
        {
            lock (_storageGate)
            {
                _storage.Commit(
                    advanced.Where(partition => IsOnDisk(partition.Topic))
                        .Select(partition => KeyValuePair.Create(partition, consumer.Position(partition)!.Value.Value)),
                    _options.Time.UnixMilliseconds);
            }
        }
    }
}
