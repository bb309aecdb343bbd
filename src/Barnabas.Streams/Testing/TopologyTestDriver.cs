using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Runs a topology without a cluster, in the calling thread and with a clock that only the test advances. Every topic
/// has one partition. Each record is fully processed, through all repartition topics, before the call that pipes it
/// returns. That call blocks while asynchronous operations run.
/// <para>
/// Left and outer joins of streams check for closed windows at every record; a running application does so once per
/// second.
/// </para>
/// </summary>
public sealed class TopologyTestDriver : IDisposable
{
    private const int Partition = 0;
    private const int Partitions = 1;

    private readonly StreamTask? _task;
    private readonly StreamTask? _globalTask;
    private readonly TaskStorage? _storage;
    private readonly InternalTopicNames _topics;
    private readonly DefaultSerdes _defaults;
    private readonly Queue<OutputRecord> _written = new();
    private readonly Dictionary<string, Queue<OutputRecord>> _byTopic = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _nextOffsets = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StateStore> _stores = new(StringComparer.Ordinal);

    /// <summary>Creates the tasks and stores of the topology and initializes its processors.</summary>
    public TopologyTestDriver(Topology topology, TopologyTestOptions? options = null)
    {
        TopologyTestOptions with = options ?? new TopologyTestOptions();
        _defaults = topology.Defaults;
        NowMs = with.StartTime.ToUnixTimeMilliseconds();
        TaskBuilder builder = new(
            topology, with.ApplicationId, with.ErrorHandler, DeadLetter.AllTo(with.DeadLetterTopic),
            with.DslStoreFormat);
        _topics = builder.Topics;
        CacheBudget budget = new(with.CacheBytesMax);
        _storage = with.StoreEngine is null ? null : new TaskStorage(with.StoreEngine.Open(with.StateDirectory));
        Dictionary<string, IOrderedBytes> global = new(StringComparer.Ordinal);
        IOrderedBytes Open(string name) => _storage is null
            ? new MemoryBytes()
            : _storage.Open(name, topology.KeepsHeaders(name, with.DslStoreFormat));
        _globalTask = Build(
            builder, topology.Nodes.Where(node => topology.IsGlobal(node.Name)), budget,
            name => global[name] = Open(name), static _ => []);
        _task = Build(
            builder, topology.Nodes.Where(node => !topology.IsGlobal(node.Name)), budget, Open,
            context => builder.BuildGlobalStores(context, name => global[name]));
        foreach (StateStore store in (_globalTask?.OwnStores ?? []).Concat(_task?.OwnStores ?? []))
        {
            _stores.Add(store.Name, store);
        }

        _globalTask?.Initialize(NowMs);
        _task?.Initialize(NowMs);
        Drain();
    }

    /// <summary>The driver's clock in milliseconds since the Unix epoch.</summary>
    public long NowMs { get; private set; }

    /// <summary>The names of all topics written to so far, including internal topics.</summary>
    public IReadOnlyCollection<string> ProducedTopics => _byTopic.Keys;

    /// <summary>
    /// Number of dropped records so far, for example without a key where one is required, or too late for their window.
    /// </summary>
    public long DroppedRecords => (_task?.DroppedRecords ?? 0) + (_globalTask?.DroppedRecords ?? 0);

    internal IReadOnlyCollection<StateStore> Stores => _stores.Values;

    /// <summary>Creates a writer for an input topic. Null serdes use the default serde of the type.</summary>
    public TestInputTopic<TKey, TValue> CreateInputTopic<TKey, TValue>(
        string topic, ISerde<TKey>? keySerde = null, ISerde<TValue>? valueSerde = null) =>
        new(this, topic, keySerde ?? _defaults.For<TKey>(), valueSerde ?? _defaults.For<TValue>());

    /// <summary>Creates a reader for an output topic. Null serdes use the default serde of the type.</summary>
    public TestOutputTopic<TKey, TValue> CreateOutputTopic<TKey, TValue>(
        string topic, ISerde<TKey>? keySerde = null, ISerde<TValue>? valueSerde = null) =>
        new(this, topic, keySerde ?? _defaults.For<TKey>(), valueSerde ?? _defaults.For<TValue>());

    /// <summary>Advances the clock and runs the due wall-clock punctuations.</summary>
    public void AdvanceWallClockTime(TimeSpan advance)
    {
        NowMs += advance.ToMs();
        if (_task is not null)
        {
            _task.Punctuate(PunctuationType.WallClockTime, NowMs);
            Commit(_task);
        }

        Drain();
    }

    /// <summary>
    /// Gets a store of the topology. The type is one of the store interfaces, such as
    /// <see cref="IKeyValueStore{TKey, TValue}"/>.
    /// </summary>
    /// <exception cref="StreamsException">There is no store with this name and type.</exception>
    public TStore GetStateStore<TStore>(string name)
        where TStore : class, IStateStore => _stores.GetValueOrDefault(name) as TStore
        ?? throw new StreamsException($"There is no store {name} that is a {typeof(TStore)}.");

    /// <summary>Closes the processors and stores.</summary>
    public void Dispose()
    {
        _task?.Close();
        _globalTask?.Close();
        _storage?.Dispose();
    }

    internal void Pipe(string topic, byte[]? key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers)
    {
        OutputRecord record = new(topic, key.AsMemoryOrNull(), value.AsMemoryOrNull(), timestampMs)
        {
            Headers = headers,
        };
        if (!Deliver(record))
        {
            throw new ArgumentException($"No source of the topology reads topic {topic}.", nameof(topic));
        }

        Drain();
    }

    internal bool TryRead(string topic, out OutputRecord record)
    {
        record = default;
        return _byTopic.TryGetValue(topic, out Queue<OutputRecord>? records) && records.TryDequeue(out record);
    }

    internal int Count(string topic) =>
        _byTopic.TryGetValue(topic, out Queue<OutputRecord>? records) ? records.Count : 0;

    private StreamTask? Build(
        TaskBuilder builder,
        IEnumerable<NodeDefinition> definitions,
        CacheBudget budget,
        Func<string, IOrderedBytes> open,
        Func<TaskContext, Dictionary<string, StateStore>> buildGlobalStores)
    {
        NodeDefinition[] nodes = [.. definitions];
        if (nodes.Length == 0)
        {
            return null;
        }

        TaskContext context = new(new TaskId(0, Partition), Keep, budget) { EmitIntervalMs = 0 };
        StreamTask task = new(builder.Build(nodes, context, open), buildGlobalStores(context));
        foreach (SourceDefinition source in nodes.OfType<SourceDefinition>())
        {
            // For a source with a pattern, the test writes to a topic whose name is the pattern itself.
            foreach (string topic in source.Topics.DefaultIfEmpty(source.Pattern?.ToString() ?? ""))
            {
                task.AddPartition(source.Name, new TopicPartition(_topics.Of(topic), Partition));
            }
        }

        return task;
    }

    private void Keep(in OutputRecord record) => _written.Enqueue(record.Kept());

    /// <summary>Processes all buffered records, with a commit after each, and collects the output.</summary>
    private void Drain()
    {
        Collect();
        while (_task is not null && _task.Process(NowMs))
        {
            _task.Punctuate(PunctuationType.StreamTime, NowMs);
            Commit(_task);
            Collect();
        }
    }

    private void Commit(StreamTask task)
    {
        task.PrepareCommit();
        while (task.Awaited.FirstOrDefault() is { } call)
        {
            call.Wait();
            task.ForwardResults();
            task.PrepareCommit();
        }

        task.Committed();
        _storage?.Commit([], NowMs);
    }

    private void Collect()
    {
        while (_written.TryDequeue(out OutputRecord record))
        {
            if (record.ChooseSeveral?.Invoke(Partitions) is { Count: 0 })
            {
                continue;
            }

            if (!_byTopic.TryGetValue(record.Topic, out Queue<OutputRecord>? records))
            {
                records = new Queue<OutputRecord>();
                _byTopic.Add(record.Topic, records);
            }

            records.Enqueue(record);
            Deliver(record);
        }
    }

    /// <summary>Passes a record to the sources of its topic. Returns false if there are none.</summary>
    private bool Deliver(in OutputRecord record)
    {
        TopicPartition partition = new(record.Topic, Partition);
        bool forTask = _task?.Reads(partition) == true;
        bool forGlobal = _globalTask?.Reads(partition) == true;
        if (!forTask && !forGlobal)
        {
            return false;
        }

        long offset = _nextOffsets.GetValueOrDefault(record.Topic);
        _nextOffsets[record.Topic] = offset + 1;
        ConsumeResult consumed = new()
        {
            Partition = partition,
            Offset = new Offset(offset),
            TimestampMs = record.TimestampMs,
            Key = record.Key,
            Value = record.Value,
            Headers = record.Headers,
        };
        if (forTask)
        {
            _task!.Add(consumed);
        }

        if (forGlobal)
        {
            _globalTask!.Add(consumed);
            while (_globalTask.Process(NowMs))
            {
                Commit(_globalTask);
            }
        }

        return true;
    }
}
