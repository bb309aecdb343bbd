using System.Runtime.CompilerServices;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// An unbounded stream of independent records. Operations return new streams and leave this one unchanged.
/// <para>
/// Every operation takes an optional name for its processor node; null generates the same name as Java. Lambdas receive
/// a null value as null. If the value type cannot be null, such as <see cref="long"/>, lambdas are not called for such
/// records: filters and value mappings forward them unchanged, and operations that compute a new key drop them.
/// </para>
/// </summary>
public sealed class KStream<TKey, TValue>
{
    private RepartitionGraphNode? _repartition;

    internal KStream(StreamPlace place, ISerde<TKey>? keySerde, ISerde<TValue>? valueSerde, bool needsRepartition)
    {
        Place = place;
        KeySerde = keySerde;
        ValueSerde = valueSerde;
        NeedsRepartition = needsRepartition;
    }

    internal StreamPlace Place { get; }

    internal ISerde<TKey>? KeySerde { get; }

    internal ISerde<TValue>? ValueSerde { get; }

    /// <summary>
    /// Whether the key was changed upstream, so that records with the same key can be in different partitions.
    /// </summary>
    internal bool NeedsRepartition { get; }

    private StreamGraph Graph => Place.Graph;

    /// <summary>Forwards only the records that match <paramref name="predicate"/>.</summary>
    public KStream<TKey, TValue> Filter(Func<TKey, TValue, bool> predicate, string? name = null) =>
        Filter(predicate, true, name);

    /// <summary>Forwards only the records that do not match <paramref name="predicate"/>.</summary>
    public KStream<TKey, TValue> FilterNot(Func<TKey, TValue, bool> predicate, string? name = null) =>
        Filter(predicate, false, name);

    /// <summary>Sets a new key for each record. A later grouping or join then needs a repartition topic.</summary>
    public KStream<TKeyOut, TValue> SelectKey<TKeyOut>(Func<TKey, TValue, TKeyOut> selector, string? name = null) =>
        Keyed((key, value) => selector(key.AsArgument, value), name);

    /// <summary>Sets a new key for each record, which may lack one so far.</summary>
    public KStream<TKeyOut, TValue> SelectKey<TKeyOut>(Func<TValue, TKeyOut> selector, string? name = null) =>
        Keyed((_, value) => selector(value), name);

    /// <summary>
    /// Maps each record to a new key and value. If the key does not change, use <c>MapValues</c>: it needs no
    /// repartitioning.
    /// </summary>
    public KStream<TKeyOut, TValueOut> Map<TKeyOut, TValueOut>(
        Func<TKey, TValue, (TKeyOut Key, TValueOut Value)> mapper, string? name = null) =>
        Rekeyed<TKeyOut, TValueOut>(
            Graph.NameOr(name, NodePrefix.StreamMap), () => new StreamMap<TKey, TValue, TKeyOut, TValueOut>(mapper));

    /// <summary>Maps each record to zero or more records.</summary>
    public KStream<TKeyOut, TValueOut> FlatMap<TKeyOut, TValueOut>(
        Func<TKey, TValue, IEnumerable<(TKeyOut Key, TValueOut Value)>> mapper, string? name = null) =>
        Rekeyed<TKeyOut, TValueOut>(
            Graph.NameOr(name, NodePrefix.StreamFlatMap),
            () => new StreamFlatMap<TKey, TValue, TKeyOut, TValueOut>(mapper));

    /// <summary>Maps the value of each record.</summary>
    public KStream<TKey, TValueOut> MapValues<TValueOut>(Func<TValue, TValueOut> mapper, string? name = null) =>
        MapValues((_, value) => mapper(value), name);

    /// <summary>Maps the value of each record. The key is read-only: it must not be modified.</summary>
    public KStream<TKey, TValueOut> MapValues<TValueOut>(Func<TKey, TValue, TValueOut> mapper, string? name = null) =>
        Revalued<TValueOut>(
            Graph.NameOr(name, NodePrefix.StreamMapValues), () => new StreamMapValues<TKey, TValue, TValueOut>(mapper));

    /// <summary>Maps the value of each record to zero or more values, each forwarded with the record's key.</summary>
    public KStream<TKey, TValueOut> FlatMapValues<TValueOut>(
        Func<TValue, IEnumerable<TValueOut>> mapper, string? name = null) =>
        FlatMapValues((_, value) => mapper(value), name);

    /// <summary>Maps the value of each record to zero or more values, each forwarded with the record's key.</summary>
    public KStream<TKey, TValueOut> FlatMapValues<TValueOut>(
        Func<TKey, TValue, IEnumerable<TValueOut>> mapper, string? name = null) =>
        Revalued<TValueOut>(
            Graph.NameOr(name, NodePrefix.StreamFlatMapValues),
            () => new StreamFlatMapValues<TKey, TValue, TValueOut>(mapper));

    /// <summary>Calls <paramref name="action"/> for each record and forwards the record unchanged.</summary>
    public KStream<TKey, TValue> Peek(Action<TKey, TValue> action, string? name = null) =>
        Same(Graph.NameOr(name, NodePrefix.StreamPeek), () => new StreamPeek<TKey, TValue>(action));

    /// <summary>Calls <paramref name="action"/> for each record. This is a terminal operation.</summary>
    public void ForEach(Action<TKey, TValue> action, string? name = null) =>
        Same(Graph.NameOr(name, NodePrefix.StreamForEach), () => new StreamPeek<TKey, TValue>(action));

    /// <summary>Awaits <paramref name="action"/> for one record at a time; see <see cref="KStreamCalls"/>.</summary>
    [OverloadResolutionPriority(2)]
    public KStream<TKey, TValue> Peek(Func<TKey, TValue, Task> action, string? name = null) =>
        this.PeekAsync((key, value, _) => new ValueTask(action(key, value)), name: name);

    /// <inheritdoc cref="Peek(Func{TKey, TValue, Task}, string?)"/>
    [OverloadResolutionPriority(1)]
    public KStream<TKey, TValue> Peek(Func<TKey, TValue, ValueTask> action, string? name = null) =>
        this.PeekAsync((key, value, _) => action(key, value), name: name);

    /// <inheritdoc cref="Peek(Func{TKey, TValue, Task}, string?)"/>
    [OverloadResolutionPriority(2)]
    public void ForEach(Func<TKey, TValue, Task> action, string? name = null) =>
        this.ForEachAsync((key, value, _) => new ValueTask(action(key, value)), name: name);

    /// <inheritdoc cref="Peek(Func{TKey, TValue, Task}, string?)"/>
    [OverloadResolutionPriority(1)]
    public void ForEach(Func<TKey, TValue, ValueTask> action, string? name = null) =>
        this.ForEachAsync((key, value, _) => action(key, value), name: name);

    /// <summary>Writes each record as a line <c>[label]: key, value</c>.</summary>
    /// <param name="output">Shared by all tasks, so it must be thread-safe; null writes to the console.</param>
    /// <param name="label">Null uses the name of the parent node.</param>
    public void Print(TextWriter? output = null, string? label = null, string? name = null)
    {
        TextWriter writer = output ?? Console.Out;
        string text = label ?? Place.Name;
        Same(
            Graph.NameOr(name, NodePrefix.StreamPrint),
            () => new StreamPeek<TKey, TValue>((key, value) => writer.WriteLine($"[{text}]: {key}, {value}")));
    }

    /// <summary>
    /// Splits the stream into branches. Each record goes to the first branch whose predicate it matches.
    /// </summary>
    public BranchedKStream<TKey, TValue> Split(string? name = null) => new(this, name);

    /// <summary>Merges two streams. Order is preserved within each stream, but not between them.</summary>
    public KStream<TKey, TValue> Merge(KStream<TKey, TValue> other, string? name = null)
    {
        string mergeName = Graph.NameOr(name, NodePrefix.StreamMerge);
        GraphNode node = new(
            mergeName,
            (topology, parents) => topology.AddProcessor(mergeName, () => new PassThrough<TKey, TValue>(), parents))
        {
            IsMerge = true,
            Repartition = RepartitionGraphNode<TKey, TValue>.After(
                KeySerde ?? other.KeySerde, ValueSerde ?? other.ValueSerde),
        };
        Graph.Add(Place.Node, node);
        Graph.Add(other.Place.Node, node);
        StreamPlace place = new(Graph, node, mergeName, [.. Place.Sources.Union(other.Place.Sources)]);
        return new KStream<TKey, TValue>(
            place, KeySerde ?? other.KeySerde, ValueSerde ?? other.ValueSerde,
            NeedsRepartition || other.NeedsRepartition);
    }

    /// <summary>Writes the stream to a repartition topic, partitioned by key, and reads it back.</summary>
    public KStream<TKey, TValue> Repartition(Repartitioned<TKey, TValue>? repartitioned = null)
    {
        Repartitioned<TKey, TValue> with = repartitioned ?? new Repartitioned<TKey, TValue>();
        string prefix = with.Name ?? Graph.NewName(NodePrefix.StreamRepartition);
        ISerde<TKey>? keySerde = with.KeySerde ?? KeySerde;
        ISerde<TValue>? valueSerde = with.ValueSerde ?? ValueSerde;
        RepartitionGraphNode<TKey, TValue> node = RepartitionGraphNode<TKey, TValue>.Create(
            RepartitionNames.Create(Graph, prefix), keySerde, valueSerde, with.Partitioner, with.Partitions,
            isExplicit: true);
        return new KStream<TKey, TValue>(
            Place.Then(node) with { Sources = [node.Name] }, keySerde, valueSerde, false);
    }

    /// <summary>Writes the records to a topic, which must exist.</summary>
    public void To(string topic, Produced<TKey, TValue>? produced = null) => To(
        produced, (topology, name, with, parents) => topology.AddSink(name, topic, with, parents));

    /// <summary>
    /// Writes each record to the topic that <paramref name="topicOf"/> returns for it. The topics must exist.
    /// </summary>
    public void To(
        Func<Record<TKey, TValue>, RecordContext, string> topicOf, Produced<TKey, TValue>? produced = null) => To(
            produced, (topology, name, with, parents) => topology.AddSink(name, topicOf, with, parents));

    /// <summary>Converts the stream to a table: each record replaces the previous one with the same key.</summary>
    public KTable<TKey, TValue> ToTable(Materialized<TKey, TValue>? materialized = null, string? name = null)
    {
        string tableName = Graph.NameOr(name, NodePrefix.StreamToTable);
        TableStore<TKey, TValue> store =
            TableStore<TKey, TValue>.Of(Graph, materialized, NodePrefix.StreamToTable, KeySerde, ValueSerde);
        StreamPlace place = Place;
        if (NeedsRepartition)
        {
            RepartitionGraphNode<TKey, TValue> node = RepartitionGraphNode<TKey, TValue>.Create(
                RepartitionNames.Create(Graph, tableName), store.KeySerde, store.ValueSerde);
            place = Place.Then(node) with { Sources = [node.Name] };
        }

        TableSource<TKey, TValue> origin = new(store.KeyValue(), store.IsQueryable);
        place = place.Then(new GraphNode(tableName, (topology, parents) =>
        {
            topology.AddProcessor(tableName, origin.CreateProcessor, parents);
            if (origin.IsMaterialized)
            {
                topology.AddStateStore(origin.Store, tableName);
            }
        }));
        return new KTable<TKey, TValue>(
            place, store.KeySerde, store.ValueSerde, origin, store.IsQueryable ? store.Name : null);
    }

    /// <summary>Groups the records by their current key, for an aggregation.</summary>
    public KGroupedStream<TKey, TValue> GroupByKey(Grouped<TKey, TValue>? grouped = null) => new(
        Place, grouped?.KeySerde ?? KeySerde, grouped?.ValueSerde ?? ValueSerde, grouped?.Name, NeedsRepartition);

    /// <summary>Groups the records by a new key, for an aggregation.</summary>
    public KGroupedStream<TKeyOut, TValue> GroupBy<TKeyOut>(
        Func<TKey, TValue, TKeyOut> selector, Grouped<TKeyOut, TValue>? grouped = null) =>
        Keyed((key, value) => selector(key.AsArgument, value), grouped?.Name).GroupByKey(grouped);

    /// <summary>Groups the records by a new key, for an aggregation. They may lack a key so far.</summary>
    public KGroupedStream<TKeyOut, TValue> GroupBy<TKeyOut>(
        Func<TValue, TKeyOut> selector, Grouped<TKeyOut, TValue>? grouped = null) =>
        Keyed((_, value) => selector(value), grouped?.Name).GroupByKey(grouped);

    /// <summary>Runs a custom processor, which may change keys.</summary>
    /// <param name="supplier">Called once per task; must return a new processor each time.</param>
    /// <param name="stores">The stores that the processor uses: names, or definitions of new stores.</param>
    public KStream<TKeyOut, TValueOut> Process<TKeyOut, TValueOut>(
        Func<Processor<TKey, TValue, TKeyOut, TValueOut>> supplier, string? name = null, params ConnectedStore[] stores)
    {
        string node = name is null ? Graph.NewName(NodePrefix.StreamProcessor) : NodeNames.Checked(name);
        return new KStream<TKeyOut, TValueOut>(
            Place.Then(ProcessorGraphNode(node, supplier, stores, changesKey: true)), KeySerde as ISerde<TKeyOut>,
            ValueSerde as ISerde<TValueOut>, true);
    }

    /// <summary>Runs a custom processor that cannot change keys.</summary>
    /// <param name="supplier">Called once per task; must return a new processor each time.</param>
    /// <param name="stores">The stores that the processor uses: names, or definitions of new stores.</param>
    public KStream<TKey, TValueOut> ProcessValues<TValueOut>(
        Func<FixedKeyProcessor<TKey, TValue, TValueOut>> supplier, string? name = null,
        params ConnectedStore[] stores) => ProcessValues(
            () => new FixedKeyOperator<TKey, TValue, TValueOut>(supplier()), name, stores);

    /// <summary>
    /// Runs a custom processor that must not change keys. It can forward new records, for example from a punctuation,
    /// with keys that belong to the partition of its task. Otherwise prefer a
    /// <see cref="FixedKeyProcessor{TKey, TValue, TValueOut}"/>.
    /// </summary>
    /// <param name="supplier">Called once per task; must return a new processor each time.</param>
    /// <param name="stores">The stores that the processor uses: names, or definitions of new stores.</param>
    public KStream<TKey, TValueOut> ProcessValues<TValueOut>(
        Func<Processor<TKey, TValue, TKey, TValueOut>> supplier, string? name = null, params ConnectedStore[] stores)
    {
        string node = name is null ? Graph.NewName(NodePrefix.StreamProcessValues) : NodeNames.Checked(name);
        return new KStream<TKey, TValueOut>(
            Place.Then(ProcessorGraphNode(node, supplier, stores, changesKey: false)), KeySerde,
            ValueSerde as ISerde<TValueOut>,
            NeedsRepartition);
    }

    /// <summary>This stream, repartitioned by key if that is needed for a join.</summary>
    /// <param name="prefix">Prefix of the repartition topic, if one is needed.</param>
    internal KStream<TKey, TValue> ForJoin(string prefix, ISerde<TKey>? keySerde, ISerde<TValue>? valueSerde)
    {
        if (!NeedsRepartition)
        {
            return this;
        }

        ISerde<TKey>? keys = keySerde ?? KeySerde;
        ISerde<TValue>? values = valueSerde ?? ValueSerde;
        RepartitionNames names = RepartitionNames.Create(Graph, prefix);
        if (_repartition is null || Place.Name != prefix)
        {
            _repartition = RepartitionGraphNode<TKey, TValue>.Create(names, keys, values);
            Graph.Add(Place.Node, _repartition);
        }

        // Java generates a source name for each join, but adds no source if an earlier join made the repartition topic.
        PlaceSource source = new(_repartition.Name, CountsInJava: _repartition.Name == names.Source);
        return new KStream<TKey, TValue>(
            new StreamPlace(Graph, _repartition, _repartition.Name, [source]), keys, values, false);
    }

    /// <summary>Adds a processor that keeps the types of keys and values.</summary>
    internal KStream<TKey, TValue> Same(string name, Func<Processor<TKey, TValue, TKey, TValue>> processor) =>
        new(Place.Then(name, processor), KeySerde, ValueSerde, NeedsRepartition);

    private KStream<TKey, TValue> Filter(Func<TKey, TValue, bool> predicate, bool wanted, string? name) =>
        Same(Graph.NameOr(name, NodePrefix.StreamFilter), () => new StreamFilter<TKey, TValue>(predicate, wanted));

    internal KStream<TKeyOut, TValueOut> Rekeyed<TKeyOut, TValueOut>(
        string name, Func<Processor<TKey, TValue, TKeyOut, TValueOut>> processor)
    {
        GraphNode node = new(name, (topology, parents) => topology.AddProcessor(name, processor, parents))
        {
            ChangesKey = true,
            Repartition = RepartitionGraphNode<TKeyOut, TValueOut>.After(KeySerde, ValueSerde),
        };
        return new KStream<TKeyOut, TValueOut>(
            Place.Then(node), KeySerde as ISerde<TKeyOut>, ValueSerde as ISerde<TValueOut>, true);
    }

    internal KStream<TKey, TValueOut> Revalued<TValueOut>(
        string name, Func<Processor<TKey, TValue, TKey, TValueOut>> processor)
    {
        GraphNode node = new(name, (topology, parents) => topology.AddProcessor(name, processor, parents))
        {
            ChangesValue = true,
        };
        return new KStream<TKey, TValueOut>(
            Place.Then(node), KeySerde, ValueSerde as ISerde<TValueOut>, NeedsRepartition);
    }

    private KStream<TKeyOut, TValue> Keyed<TKeyOut>(Func<Maybe<TKey>, TValue, TKeyOut> selector, string? name)
    {
        string node = Graph.NameOr(name, NodePrefix.StreamSelectKey);
        GraphNode rekeying = new(node, (topology, parents) => topology.AddProcessor(
            node, () => new StreamSelectKey<TKey, TValue, TKeyOut>(selector), parents))
        {
            ChangesKey = true,
            Repartition = RepartitionGraphNode<TKeyOut, TValue>.After(KeySerde, ValueSerde),
        };
        return new KStream<TKeyOut, TValue>(Place.Then(rekeying), KeySerde as ISerde<TKeyOut>, ValueSerde, true);
    }

    private GraphNode ProcessorGraphNode<TKeyOut, TValueOut>(
        string name,
        Func<Processor<TKey, TValue, TKeyOut, TValueOut>> supplier,
        ConnectedStore[] stores,
        bool changesKey) =>
        new(name, (topology, parents) =>
        {
            topology.AddProcessor(name, supplier, parents);
            Array.ForEach(stores, store => store.AddTo(topology, name));
        })
        {
            ChangesKey = changesKey,
            ChangesValue = true,
            Repartition = RepartitionGraphNode<TKeyOut, TValueOut>.After(KeySerde, ValueSerde),
        };

    private void To(
        Produced<TKey, TValue>? produced, Action<Topology, string, Produced<TKey, TValue>, string[]> write)
    {
        Produced<TKey, TValue> with = produced ?? new Produced<TKey, TValue>();
        with = with with { KeySerde = with.KeySerde ?? KeySerde, ValueSerde = with.ValueSerde ?? ValueSerde };
        if (with is { Partitioner: null, KeySerde: IWindowedSerde<TKey> windowed })
        {
            with = with with { Partitioner = new WindowedPartitioner<TKey, TValue>(windowed) };
        }

        string name = Graph.NameOr(with.Name, NodePrefix.StreamSink);
        Graph.Add(Place.Node, new GraphNode(name, (topology, parents) => write(topology, name, with, parents)));
    }
}
