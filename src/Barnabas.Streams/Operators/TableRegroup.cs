namespace Barnabas.Streams;

/// <summary>
/// Sends the changes of a table with their new keys. If a row moves to another group, the old value goes to the old
/// group and the new value to the new group, as two records.
/// </summary>
internal sealed class TableRegroup<TKey, TValue, TKeyOut, TValueOut>(
    Func<TKey, TValue, (TKeyOut Key, TValueOut Value)> selector)
    : Operator<TKey, Change<TValue>, TKeyOut, Change<TValueOut>>
{
    public override void Process(in Record<TKey, Change<TValue>> record)
    {
        if (record.Value.IsOldVersion)
        {
            Drop(DropReason.Late);
            return;
        }

        Maybe<(TKeyOut Key, TValueOut Value)> after = Select(record.Key, record.Value.New);
        Maybe<(TKeyOut Key, TValueOut Value)> before = Select(record.Key, record.Value.Old);
        if (after.HasValue && before.HasValue
            && EqualityComparer<TKeyOut>.Default.Equals(after.Value.Key, before.Value.Key))
        {
            Send(record, after.Value.Key, after, before);
            return;
        }

        if (before.HasValue)
        {
            Send(record, before.Value.Key, default, before);
        }

        if (after.HasValue)
        {
            Send(record, after.Value.Key, after, default);
        }
    }

    private Maybe<(TKeyOut Key, TValueOut Value)> Select(TKey key, Maybe<TValue> value)
    {
        if (!value.HasValue)
        {
            return default;
        }

        (TKeyOut Key, TValueOut Value) selected = selector(key, value.Value);
        return selected.Key is null || selected.Value is null
            ? default
            : new Maybe<(TKeyOut Key, TValueOut Value)>(selected);
    }

    private void Send(
        in Record<TKey, Change<TValue>> record,
        TKeyOut key,
        Maybe<(TKeyOut Key, TValueOut Value)> after,
        Maybe<(TKeyOut Key, TValueOut Value)> before) => Forward(new Record<TKeyOut, Change<TValueOut>>(
            key, new Change<TValueOut>(ValueOf(after), ValueOf(before)), record.TimestampMs, record.Headers));

    private static Maybe<TValueOut> ValueOf(Maybe<(TKeyOut Key, TValueOut Value)> pair) =>
        pair.HasValue ? new Maybe<TValueOut>(pair.Value.Value) : default;
}
