namespace Barnabas.Streams;

/// <summary>Aggregates the values of each key by window.</summary>
/// <param name="initializer">Returns the initial aggregate of a window; may be missing.</param>
internal sealed class WindowAggregate<TKey, TValue, TAggregate>(
    Windows windows,
    StoreBuilder store,
    EmitStrategy strategy,
    Func<Maybe<TAggregate>> initializer,
    Func<TKey, TValue, Maybe<TAggregate>, TAggregate> aggregator)
    : AggregateOrigin<Windowed<TKey>, TAggregate>(store)
{
    public override ITableView<Windowed<TKey>, TAggregate> CreateView() =>
        new WindowStoreView<TKey, TAggregate>(StoreName);

    public Processor<TKey, TValue, Windowed<TKey>, Change<TAggregate>> CreateProcessor() =>
        new Worker(windows, StoreName, strategy, initializer, aggregator, SendsOldValues);

    private sealed class Worker(
        Windows windows,
        string storeName,
        EmitStrategy strategy,
        Func<Maybe<TAggregate>> initializer,
        Func<TKey, TValue, Maybe<TAggregate>, TAggregate> aggregator,
        bool sendsOldValues)
        : WindowOperator<TKey, TValue, TAggregate>(storeName, strategy, sendsOldValues)
    {
        public override void Process(in Record<TKey, TValue> record)
        {
            if (!record.HasKey || !record.MaybeValue.CanBePassed)
            {
                Drop(record.HasKey ? DropReason.NoValue : DropReason.NoKey);
                return;
            }

            long closeTime = Observe(record.TimestampMs) - windows.GraceMs;
            if (Results.MustSendClosed(closeTime))
            {
                SendClosed(record, closeTime);
            }

            long? start = windows.FirstStartMs(record.TimestampMs);
            while (start <= record.TimestampMs)
            {
                Window window = windows.WindowAt(start.Value);
                if (window.EndMs > closeTime)
                {
                    Update(record, window);
                }
                else
                {
                    Drop(DropReason.Late);
                }

                start = windows.NextStartMs(start.Value, record.TimestampMs);
            }
        }

        private void Update(in Record<TKey, TValue> record, Window window)
        {
            byte[] windowKey = Store.KeyOf(record.Key, window.StartMs);
            Maybe<ValueAndTimestamp<TAggregate>> stored = Store.Get(windowKey, window.StartMs);
            Maybe<TAggregate> before = stored.HasValue ? Stamped.ValueOf(stored) : initializer();
            long timestamp = stored.HasValue
                ? Math.Max(record.TimestampMs, stored.Value.TimestampMs)
                : record.TimestampMs;
            Maybe<TAggregate> after = new(aggregator(record.Key, record.Value, before));
            Put(record, window, windowKey, before, after, timestamp);
        }

        /// <summary>Forwards the final results of windows that end at or before the close time.</summary>
        private void SendClosed(in Record<TKey, TValue> record, long closeTime)
        {
            long last = closeTime - windows.SizeMs;
            if (last < 0)
            {
                return;
            }

            long sent = Results.ClosedMs;
            long first = sent == TaskContext.Unknown ? 0 : Math.Max(0, sent - windows.SizeMs) + 1;
            if (sent != TaskContext.Unknown && windows.AreSame(last, first - 1))
            {
                return;
            }

            Results.SendClosed(Store.FetchAll(first, last), closeTime, record.Headers);
        }
    }
}
