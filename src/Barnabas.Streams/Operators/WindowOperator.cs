namespace Barnabas.Streams;

/// <summary>Base class for aggregations in tumbling, hopping, unlimited and sliding windows.</summary>
internal abstract class WindowOperator<TKey, TValue, TAggregate>(
    string storeName, EmitStrategy strategy, bool sendsOldValues)
    : Operator<TKey, TValue, Windowed<TKey>, Change<TAggregate>>
{
    private WindowStore<TKey, ValueAndTimestamp<TAggregate>>? _store;
    private WindowResults<TKey, TAggregate>? _results;
    private long _newestMs = TaskContext.Unknown;

    protected WindowStore<TKey, ValueAndTimestamp<TAggregate>> Store => _store!;

    protected WindowResults<TKey, TAggregate> Results => _results!;

    public override void Initialize(IProcessorContext<Windowed<TKey>, Change<TAggregate>> context)
    {
        base.Initialize(context);
        WindowStore<TKey, ValueAndTimestamp<TAggregate>> store =
            context.GetStateStore<WindowStore<TKey, ValueAndTimestamp<TAggregate>>>(storeName);
        _store = store;
        _results = new WindowResults<TKey, TAggregate>(context, store, strategy, sendsOldValues);
        store.OnFlush = _results.OnFlush(change =>
        {
            Maybe<ValueAndTimestamp<TAggregate>> after = store.ReadValue(change.After);
            return (
                store.ReadKey(change.Key, change.Context.Headers),
                Stamped.ValueOf(store.ReadValue(change.Before)),
                Stamped.ValueOf(after),
                after.HasValue ? after.Value.TimestampMs : null);
        });
    }

    /// <summary>Updates and returns the greatest timestamp seen by this processor.</summary>
    protected long Observe(long timestampMs) => _newestMs = Math.Max(_newestMs, timestampMs);

    protected void Put(
        in Record<TKey, TValue> record,
        Window window,
        Maybe<TAggregate> before,
        Maybe<TAggregate> after,
        long timestampMs) => Put(
            record, window, Store.KeyOf(record.Key, window.StartMs), before, after, timestampMs);

    /// <param name="windowKey">The serialized key of the window.</param>
    protected void Put(
        in Record<TKey, TValue> record,
        Window window,
        byte[] windowKey,
        Maybe<TAggregate> before,
        Maybe<TAggregate> after,
        long timestampMs)
    {
        Store.Replace(windowKey, Stamped.Of(after, timestampMs), window.StartMs);
        Results.Send(new Windowed<TKey>(record.Key, window), after, before, timestampMs, record.Headers);
    }
}
