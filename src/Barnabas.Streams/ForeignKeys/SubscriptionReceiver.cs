namespace Barnabas.Streams;

/// <summary>Stores subscriptions by foreign key, and forwards them.</summary>
internal sealed class SubscriptionReceiver<TKey, TForeignKey>(
    string storeName, SubscriptionKeys<TForeignKey, TKey> keys)
    : Operator<TForeignKey, Subscription<TKey>, SubscriptionKey<TForeignKey, TKey>, Subscription<TKey>>
{
    private KeyValueStore<byte[], ValueAndTimestamp<Subscription<TKey>>>? _store;

    public override void Initialize(
        IProcessorContext<SubscriptionKey<TForeignKey, TKey>, Subscription<TKey>> context)
    {
        base.Initialize(context);
        _store = context.GetStateStore<KeyValueStore<byte[], ValueAndTimestamp<Subscription<TKey>>>>(storeName);
    }

    public override void Process(in Record<TForeignKey, Subscription<TKey>> record)
    {
        Subscription<TKey> subscription = record.Value;
        if (!record.HasKey && subscription.Instruction != SubscriptionInstruction.RespondAlways)
        {
            Drop(DropReason.NoKey);
            return;
        }

        if (record.HasKey)
        {
            byte[] key = keys.Of(record.Key, subscription.PrimaryKey);
            if (subscription.Instruction is SubscriptionInstruction.DeleteWithoutResponse
                or SubscriptionInstruction.DeleteAndRespond)
            {
                _store!.Delete(key);
            }
            else
            {
                _store!.Put(key, new ValueAndTimestamp<Subscription<TKey>>(subscription, record.TimestampMs)
                {
                    Headers = record.Headers,
                });
            }
        }

        Forward(record.WithKey(new SubscriptionKey<TForeignKey, TKey>(record.MaybeKey, subscription.PrimaryKey)));
    }
}
