namespace Barnabas.Streams;

/// <summary>
/// Converts records to the rows of a table. The table has a store if it is queryable or a downstream operation needs
/// one.
/// </summary>
internal sealed class TableSource<TKey, TValue>(StoreBuilder store, bool isQueryable) : TableOrigin<TKey, TValue>
{
    private bool _sendsOldValues;

    /// <summary>
    /// The definition of the store. Added to the topology only if <see cref="IsMaterialized"/> is true.
    /// </summary>
    public StoreBuilder Store => store;

    public bool IsMaterialized { get; private set; } = isQueryable;

    public override IReadOnlyList<string> ViewStores => [store.Name];

    public override bool IsVersioned => store.HistoryMs is not null;

    public override bool SendOldValues(bool evenWithNewStore)
    {
        if (!evenWithNewStore && !IsMaterialized)
        {
            return false;
        }

        IsMaterialized = true;
        _sendsOldValues = true;
        return true;
    }

    public override void PrepareView() => IsMaterialized = true;

    public override ITableView<TKey, TValue> CreateView() => new StoreView<TKey, TValue>(store.Name);

    public Processor<TKey, TValue, TKey, Change<TValue>> CreateProcessor() => new Worker(this);

    private sealed class Worker(TableSource<TKey, TValue> source) : Operator<TKey, TValue, TKey, Change<TValue>>
    {
        private TableRows<TKey, TValue>? _rows;
        private TableChanges<TKey, TValue>? _changes;

        public override void Initialize(IProcessorContext<TKey, Change<TValue>> context)
        {
            base.Initialize(context);
            if (source.IsMaterialized)
            {
                _rows = new TableRows<TKey, TValue>(context.GetStateStore<StateStore>(source.Store.Name));
                _changes = TableChanges<TKey, TValue>.Of(context, _rows, source._sendsOldValues);
            }
        }

        public override void Process(in Record<TKey, TValue> record)
        {
            if (!record.HasKey)
            {
                Drop(DropReason.NoKey);
                return;
            }

            if (_rows is null)
            {
                Forward(new Record<TKey, Change<TValue>>(
                    record.Key, new Change<TValue>(record.MaybeValue, default), record.TimestampMs, record.Headers));
                return;
            }

            byte[]? keyBytes = null;
            Maybe<ValueAndTimestamp<TValue>> before = source._sendsOldValues && !_rows.Store.ForwardsOnFlush
                ? _rows.Get(record.Key, out keyBytes)
                : default;
            RowPut put = _rows.Put(record.Key, keyBytes, record.MaybeValue, record.TimestampMs);
            _changes!.Send(
                record.Key, record.MaybeValue, Stamped.ValueOf(before), record.TimestampMs, record.Headers, put);
        }
    }
}
