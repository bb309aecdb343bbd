namespace Barnabas.Client.Hosting;

/// <summary>
/// Runs a share group member for as long as the host runs. A record whose handler throws is released and redelivered to
/// any member; the other records are not affected.
/// </summary>
internal sealed class ShareConsumerService<TKey, TValue>(
    IRecordHandler<TKey, TValue> handler,
    ClientLog log,
    IReadOnlyCollection<string> topics,
    ShareConsumerOptions options,
    int parallelism,
    (IDeserializer<TKey>? Keys, IDeserializer<TValue>? Values) deserializers,
    TimeSpan shutdownTimeout)
    : HandlingService(log, options.Time, shutdownTimeout)
{
    protected override async Task ConsumeAsync(CancellationToken stop)
    {
        KafkaShareConsumer<TKey, TValue> consumer =
            new(Log.Listen(options), deserializers.Keys, deserializers.Values);
        Control(consumer.Handlers);
        try
        {
            consumer.Subscribe(topics);
            await Loop.RunAsync(
                starting => consumer.ForEachAsync(
                    (record, token) => HandleAsync(consumer, record, token), parallelism, starting),
                stop).ConfigureAwait(false);
        }
        finally
        {
            await consumer.CloseAsync(ClosingLimit()).ConfigureAwait(false);
        }
    }

    private async ValueTask HandleAsync(
        KafkaShareConsumer<TKey, TValue> consumer, SharedRecord<TKey, TValue> record, CancellationToken cancellation)
    {
        try
        {
            await handler.HandleAsync(record.Record, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            Log.Released(record.Record.Partition, record.Record.Offset, record.DeliveryCount, error);
            Release(consumer, record);
        }
    }

    private static void Release(KafkaShareConsumer<TKey, TValue> consumer, SharedRecord<TKey, TValue> record)
    {
        try
        {
            consumer.Acknowledge(record, Acknowledgement.Release);
        }
        catch (InvalidOperationException)
        {
            // The acquisition lock has expired, so the broker has already released the record.
        }
    }
}
