namespace Barnabas.Streams;

internal sealed class StreamFlatMap<TKey, TValue, TKeyOut, TValueOut>(
    Func<TKey, TValue, IEnumerable<(TKeyOut Key, TValueOut Value)>> mapper)
    : Operator<TKey, TValue, TKeyOut, TValueOut>
{
    public override void Process(in Record<TKey, TValue> record)
    {
        if (!record.MaybeValue.CanBePassed)
        {
            Drop(DropReason.NoValue);
            return;
        }

        foreach ((TKeyOut key, TValueOut value) in mapper(record.MaybeKey.AsArgument, record.Value))
        {
            Forward(new Record<TKeyOut, TValueOut>(key, value, record.TimestampMs, record.Headers));
        }
    }
}
