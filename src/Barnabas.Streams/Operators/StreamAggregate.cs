namespace Barnabas.Streams;

/// <summary>Aggregates the values of each key into the rows of a table.</summary>
/// <param name="store">The store of the aggregates.</param>
/// <param name="initializer">Returns the initial aggregate of a key; may be missing.</param>
/// <param name="aggregator">Adds a value to an aggregate. Null deletes the row.</param>
internal sealed class StreamAggregate<TKey, TValue, TAggregate>(
    StoreBuilder store, Func<Maybe<TAggregate>> initializer,
    Func<TKey, TValue, Maybe<TAggregate>, TAggregate> aggregator)
    : AggregateOrigin<TKey, TAggregate>(store)
{
    public override ITableView<TKey, TAggregate> CreateView() => new StoreView<TKey, TAggregate>(StoreName);

    public Processor<TKey, TValue, TKey, Change<TAggregate>> CreateProcessor() =>
        new Worker(StoreName, initializer, aggregator, SendsOldValues);

    private sealed class Worker(
        string storeName,
        Func<Maybe<TAggregate>> initializer,
        Func<TKey, TValue, Maybe<TAggregate>, TAggregate> aggregator,
        bool sendsOldValues)
        : Operator<TKey, TValue, TKey, Change<TAggregate>>
    {
        private TableRows<TKey, TAggregate>? _rows;
        private TableChanges<TKey, TAggregate>? _changes;

        public override void Initialize(IProcessorContext<TKey, Change<TAggregate>> context)
        {
            base.Initialize(context);
            _rows = new TableRows<TKey, TAggregate>(context.GetStateStore<StateStore>(storeName));
            _changes = TableChanges<TKey, TAggregate>.Of(context, _rows, sendsOldValues);
        }

        public override void Process(in Record<TKey, TValue> record)
        {
            if (!record.HasKey || !record.HasValue)
            {
                Drop(record.HasKey ? DropReason.NoValue : DropReason.NoKey);
                return;
            }

            Maybe<ValueAndTimestamp<TAggregate>> stored = _rows!.Get(record.Key, out byte[]? keyBytes);
            Maybe<TAggregate> before = stored.HasValue ? Stamped.ValueOf(stored) : initializer();
            long timestamp = stored.HasValue
                ? Math.Max(record.TimestampMs, stored.Value.TimestampMs)
                : record.TimestampMs;
            Maybe<TAggregate> after = new(aggregator(record.Key, record.Value, before));
            RowPut put = _rows.Put(record.Key, keyBytes, after, timestamp);
            _changes!.Send(record.Key, after, before, timestamp, record.Headers, put);
        }
    }
}
