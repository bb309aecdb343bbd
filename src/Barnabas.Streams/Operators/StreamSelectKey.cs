namespace Barnabas.Streams;

internal sealed class StreamSelectKey<TKey, TValue, TKeyOut>(Func<Maybe<TKey>, TValue, TKeyOut> selector)
    : Operator<TKey, TValue, TKeyOut, TValue>
{
    public override void Process(in Record<TKey, TValue> record)
    {
        if (record.MaybeValue.CanBePassed)
        {
            Forward(record.WithKey(selector(record.MaybeKey, record.Value)));
        }
        else
        {
            Drop(DropReason.NoValue);
        }
    }
}
