using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.RegularExpressions;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Builds a topology with the DSL, starting from streams and tables that read topics. Not thread-safe.
/// </summary>
public sealed class StreamsBuilder
{
    private readonly StreamGraph _graph = new();

    /// <summary>
    /// <c>default.timestamp.extractor</c>: extracts the timestamps of streams and tables whose <c>Consumed</c> has no
    /// extractor. Applies to those that are created afterwards. Null, the default, uses the timestamps of the records.
    /// </summary>
    public TimestampExtractor<object?, object?>? TimestampExtractor { get; set; }

    /// <summary>
    /// <c>default.key.serde</c> and <c>default.value.serde</c>: sets the serde that is used for a type wherever none is
    /// given. Must be called before the operations that need it.
    /// </summary>
    public StreamsBuilder SetDefaultSerde<T>(ISerde<T> serde)
    {
        _graph.Defaults.Set(serde);
        return this;
    }

    /// <summary>
    /// Uses JSON, by reflection, for every type that has no other default serde. Must be called before the operations
    /// that need it. Not for applications that are trimmed or compiled ahead of time.
    /// </summary>
    /// <param name="options">Read-only from its first use on; null for the defaults of System.Text.Json.</param>
    [RequiresUnreferencedCode(JsonDefaults.NeedsReflection)]
    [RequiresDynamicCode(JsonDefaults.NeedsReflection)]
    public StreamsBuilder UseJsonSerdes(JsonSerializerOptions? options = null)
    {
        _graph.Defaults.Others = new JsonDefaults(options);
        return this;
    }

    /// <summary>Creates a stream of the records of a topic.</summary>
    public KStream<TKey, TValue> Stream<TKey, TValue>(string topic, Consumed<TKey, TValue>? consumed = null) =>
        Stream([topic], consumed);

    /// <summary>Creates a stream of the records of several topics with the same key and value types.</summary>
    public KStream<TKey, TValue> Stream<TKey, TValue>(
        IReadOnlyList<string> topics, Consumed<TKey, TValue>? consumed = null) =>
        Stream(topics, null, consumed ?? new Consumed<TKey, TValue>());

    /// <summary>
    /// Creates a stream of the records of all topics whose entire name matches the pattern, including topics that are
    /// created later.
    /// </summary>
    public KStream<TKey, TValue> Stream<TKey, TValue>(Regex topics, Consumed<TKey, TValue>? consumed = null) =>
        Stream([], topics, consumed ?? new Consumed<TKey, TValue>());

    /// <summary>
    /// Creates a table from a topic: each record replaces the previous one with the same key, and a null value deletes
    /// the row.
    /// </summary>
    /// <param name="materialized">
    /// Store options; name the store to make it queryable. Without a name, the table has a store only if a downstream
    /// operation needs one.
    /// </param>
    public KTable<TKey, TValue> Table<TKey, TValue>(
        string topic, Consumed<TKey, TValue>? consumed = null, Materialized<TKey, TValue>? materialized = null)
    {
        Consumed<TKey, TValue> with = WithExtractor(consumed ?? new Consumed<TKey, TValue>());
        TableStore<TKey, TValue> store =
            TableStore<TKey, TValue>.Of(_graph, materialized, topic + "-", with.KeySerde, with.ValueSerde);
        with = with with { KeySerde = store.KeySerde, ValueSerde = store.ValueSerde };
        string source = _graph.SuffixedOr(with.Name, "-source", NodePrefix.StreamSource);
        string name = _graph.NameOr(with.Name, NodePrefix.TableSource);
        TableSource<TKey, TValue> origin = new(store.KeyValue(), store.IsQueryable);
        GraphNode node = _graph.Add(new GraphNode(name, (topology, _) =>
        {
            topology.AddSource(source, topic, with);
            topology.AddProcessor(name, origin.CreateProcessor, source);
            if (origin.IsMaterialized)
            {
                StoreBuilder own = origin.Store;
                topology.AddStateStore(
                    _graph.ReusesSourceTopics ? own with { Logging = false, SourceTopic = topic } : own, name);
            }
        }));
        return new KTable<TKey, TValue>(
            new StreamPlace(_graph, node, name, [source]), store.KeySerde, store.ValueSerde, origin,
            store.IsQueryable ? store.Name : null);
    }

    /// <summary>
    /// Creates a global table: every instance reads all partitions of the topic, so streams can be joined with it by
    /// any key without repartitioning.
    /// </summary>
    public GlobalKTable<TKey, TValue> GlobalTable<TKey, TValue>(
        string topic, Consumed<TKey, TValue>? consumed = null, Materialized<TKey, TValue>? materialized = null)
    {
        if (materialized?.History is not null)
        {
            throw new TopologyException($"The global table of {topic} cannot be versioned: remove History.");
        }

        Consumed<TKey, TValue> with = consumed ?? new Consumed<TKey, TValue>();
        TableStore<TKey, TValue> store =
            TableStore<TKey, TValue>.Of(_graph, materialized, topic + "-", with.KeySerde, with.ValueSerde);
        with = with with { KeySerde = store.KeySerde, ValueSerde = store.ValueSerde };
        string source = _graph.SuffixedOr(with.Name, "-source", NodePrefix.StreamSource);
        string name = _graph.NameOr(with.Name, NodePrefix.TableSource);
        TableSource<TKey, TValue> origin = new(store.KeyValue(), isQueryable: true);
        _graph.Add(new GraphNode(
            name,
            (topology, _) =>
                topology.AddGlobalStore(origin.Store, source, topic, with, name, origin.CreateProcessor)));
        return new GlobalKTable<TKey, TValue>(store.Name);
    }

    /// <summary>Adds a store. Processors connect to it by its name.</summary>
    public StreamsBuilder AddStateStore(StoreBuilder store)
    {
        _graph.Add(new GraphNode(store.Name, (topology, _) => topology.AddStateStore(store)));
        return this;
    }

    /// <summary>
    /// Adds a global store: every instance fills it from all partitions of the topic, and all processors can read it.
    /// The topic also serves as the changelog, so the processor must store each record unchanged.
    /// </summary>
    /// <param name="supplier">Creates the processor that writes records to the store.</param>
    public StreamsBuilder AddGlobalStore<TKey, TValue>(
        StoreBuilder store,
        string topic,
        Func<Processor<TKey, TValue, TKey, TValue>> supplier,
        Consumed<TKey, TValue>? consumed = null)
    {
        string source = _graph.SuffixedOr(consumed?.Name, "-source", NodePrefix.StreamSource);
        string name = _graph.NameOr(consumed?.Name, NodePrefix.TableSource);
        _graph.Add(new GraphNode(
            name, (topology, _) => topology.AddGlobalStore(store, source, topic, consumed, name, supplier)));
        return this;
    }

    /// <summary>Builds the topology of all operations so far.</summary>
    /// <param name="optimizations">How to save topics and stores. Must be the same for all instances.</param>
    /// <param name="requiresNames">
    /// <c>ensure.explicit.internal.resource.naming</c>: rejects a topology in which internal topics or stores have
    /// generated names. Those change when operations are added or removed, and the application must then be reset
    /// (KIP-1111).
    /// </param>
    /// <exception cref="TopologyException">The definitions are inconsistent, or a name is missing.</exception>
    public Topology Build(
        TopologyOptimizations optimizations = TopologyOptimizations.None, bool requiresNames = false)
    {
        Topology topology = _graph.Build(optimizations);
        if (requiresNames)
        {
            GeneratedNames.Reject(topology);
        }

        return topology;
    }

    private KStream<TKey, TValue> Stream<TKey, TValue>(
        IReadOnlyList<string> topics, Regex? pattern, Consumed<TKey, TValue> consumed)
    {
        consumed = WithExtractor(consumed);
        string name = _graph.NameOr(consumed.Name, NodePrefix.StreamSource);
        AutoOffsetReset? reset = consumed.AutoOffsetReset;
        GraphNode node = _graph.Add(new SourceGraphNode(name, topics, pattern, reset, (topology, _) =>
        {
            if (pattern is null)
            {
                topology.AddSource(name, topics, consumed);
            }
            else
            {
                topology.AddSource(name, pattern, consumed);
            }
        }));
        return new KStream<TKey, TValue>(
            new StreamPlace(_graph, node, name, [name]), consumed.KeySerde, consumed.ValueSerde, false);
    }

    private Consumed<TKey, TValue> WithExtractor<TKey, TValue>(Consumed<TKey, TValue> consumed) =>
        consumed.TimestampExtractor is not null || TimestampExtractor is not { } extractor ? consumed : consumed with
        {
            TimestampExtractor = (in record, partitionTimeMs) => extractor(
                new Record<object?, object?>(
                    record.HasKey ? record.Key : null, record.HasValue ? record.Value : null, record.TimestampMs,
                    record.Headers),
                partitionTimeMs),
        };
}
