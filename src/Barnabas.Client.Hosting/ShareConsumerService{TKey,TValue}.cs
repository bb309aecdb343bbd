using Microsoft.Extensions.Hosting;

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
    (IDeserializer<TKey>? Keys, IDeserializer<TValue>? Values) deserializers)
    : BackgroundService, IHandlingService
{
    private readonly RestartLoop _loop = new(log, options.Time);

    /// <inheritdoc/>
    public string Name => log.Category;

    /// <inheritdoc/>
    public Exception? Interruption => _loop.Interruption;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        KafkaShareConsumer<TKey, TValue> consumer =
            new(log.Listen(options), deserializers.Keys, deserializers.Values);
        await using (consumer.ConfigureAwait(false))
        {
            consumer.Subscribe(topics);
            await _loop.RunAsync(
                token => consumer.ForEachAsync(
                    (record, stop) => HandleAsync(consumer, record, stop), parallelism, token),
                stoppingToken).ConfigureAwait(false);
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
            log.Released(record.Record.Partition, record.Record.Offset, record.DeliveryCount, error);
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
