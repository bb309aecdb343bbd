namespace Barnabas.Streams;

internal sealed class StreamMap<TKey, TValue, TKeyOut, TValueOut>(
    Func<TKey, TValue, (TKeyOut Key, TValueOut Value)> mapper)
    : Operator<TKey, TValue, TKeyOut, TValueOut>
{
    public override void Process(in Record<TKey, TValue> record)
    {
        if (!record.MaybeValue.CanBePassed)
        {
            Drop(DropReason.NoValue);
            return;
        }

        (TKeyOut key, TValueOut value) = mapper(record.MaybeKey.AsArgument, record.Value);
        Forward(new Record<TKeyOut, TValueOut>(key, value, record.TimestampMs, record.Headers));
    }
}
