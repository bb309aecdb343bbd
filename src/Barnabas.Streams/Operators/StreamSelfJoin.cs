namespace Barnabas.Streams;

/// <summary>
/// Joins a stream with itself, using one store. The results and their order are those of a join with two stores: the
/// record as the left side, then as the right side, and the pair of the record with itself in the order of timestamps.
/// </summary>
/// <param name="storeName">The store with the earlier records of the stream.</param>
internal sealed class StreamSelfJoin<TKey, TValue, TResult>(
    string storeName, JoinWindows windows, Func<Maybe<TKey>, Maybe<TValue>, Maybe<TValue>, TResult> joiner)
    : Operator<TKey, TValue, TKey, TResult>
{
    private WindowStore<TKey, TValue>? _store;
    private long _streamTimeMs = TaskContext.Unknown;

    public override void Initialize(IProcessorContext<TKey, TResult> context)
    {
        base.Initialize(context);
        _store = context.GetStateStore<WindowStore<TKey, TValue>>(storeName);
    }

    public override void Process(in Record<TKey, TValue> record)
    {
        if (!record.HasKey || !record.HasValue)
        {
            Drop(record.HasKey ? DropReason.NoValue : DropReason.NoKey);
            return;
        }

        long time = record.TimestampMs;
        _streamTimeMs = Math.Max(_streamTimeMs, time);
        foreach ((long otherTime, TValue other) in Others(record.Key, time - windows.BeforeMs, time + windows.AfterMs))
        {
            Send(record, record.MaybeValue, new Maybe<TValue>(other), otherTime);
        }

        // A record that is too late for the window would not find itself in a second store.
        bool joinsItself = windows is { BeforeMs: >= 0, AfterMs: >= 0 }
            && time > _streamTimeMs - windows.SizeMs - windows.GraceMs + 1;
        foreach ((long otherTime, TValue other) in Others(record.Key, time - windows.AfterMs, time + windows.BeforeMs))
        {
            if (joinsItself && otherTime > time)
            {
                Send(record, record.MaybeValue, record.MaybeValue, time);
                joinsItself = false;
            }

            Send(record, new Maybe<TValue>(other), record.MaybeValue, otherTime);
        }

        if (joinsItself)
        {
            Send(record, record.MaybeValue, record.MaybeValue, time);
        }
    }

    private IEnumerable<KeyValuePair<long, TValue>> Others(TKey key, long fromMs, long toMs) =>
        _store!.Fetch(key, Math.Max(0, fromMs), Math.Max(0, toMs));

    private void Send(in Record<TKey, TValue> record, Maybe<TValue> left, Maybe<TValue> right, long otherTimeMs) =>
        Forward(record.WithValue(joiner(record.MaybeKey, left, right))
            .WithTimestamp(Math.Max(record.TimestampMs, otherTimeMs)));
}
