namespace Barnabas.Streams;

/// <summary>Sends each change of a foreign row to all rows that subscribed to it.</summary>
internal sealed class ForeignRowSender<TKey, TForeignKey, TForeign>(
    string storeName, SubscriptionKeys<TForeignKey, TKey> keys)
    : Operator<TForeignKey, Change<TForeign>, TKey, SubscriptionResponse<TForeign>>
{
    private KeyValueStore<byte[], ValueAndTimestamp<Subscription<TKey>>>? _store;

    public override void Initialize(IProcessorContext<TKey, SubscriptionResponse<TForeign>> context)
    {
        base.Initialize(context);
        _store = context.GetStateStore<KeyValueStore<byte[], ValueAndTimestamp<Subscription<TKey>>>>(storeName);
    }

    public override void Process(in Record<TForeignKey, Change<TForeign>> record)
    {
        if (!record.HasKey || record.Value.IsOldVersion)
        {
            Drop(record.HasKey ? DropReason.Late : DropReason.NoKey);
            return;
        }

        foreach ((_, ValueAndTimestamp<Subscription<TKey>> stored) in _store!.PrefixScan(keys.PrefixOf(record.Key)))
        {
            Subscription<TKey> subscription = stored.Value;
            Forward(new Record<TKey, SubscriptionResponse<TForeign>>(
                subscription.PrimaryKey,
                new SubscriptionResponse<TForeign>(
                    subscription.Hash, record.Value.New, subscription.PrimaryPartition),
                record.TimestampMs,
                record.Headers));
        }
    }
}
