using Microsoft.Extensions.Hosting;

namespace Barnabas.Client.Hosting;

/// <summary>
/// Runs a consumer for as long as the host runs. A record that fails is redelivered after a growing delay, unless the
/// application has decided otherwise. A fatal client error ends the service; what follows depends on the host's
/// BackgroundServiceExceptionBehavior.
/// </summary>
internal sealed class ConsumerService<TKey, TValue>(
    IRecordHandler<TKey, TValue> handler,
    ClientLog log,
    IReadOnlyCollection<string> topics,
    ConsumerOptions options,
    int parallelism,
    (IDeserializer<TKey>? Keys, IDeserializer<TValue>? Values) deserializers,
    Func<FailedRecord, FailureResponse>? recordFailed)
    : BackgroundService, IHandlingService
{
    private readonly RestartLoop _loop = new(log, options.Time);

    /// <inheritdoc/>
    public string Name => log.Category;

    /// <inheritdoc/>
    public Exception? Interruption => _loop.Interruption;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        ConsumerOptions logged = log.Listen(options);
        KafkaConsumer<TKey, TValue> consumer = new(
            logged with
            {
                // A handler cannot commit or store offsets itself: a record counts as processed when it returns.
                EnableAutoCommit = true,
                EnableAutoOffsetStore = true,
            },
            deserializers.Keys,
            deserializers.Values);
        RecordFailures failures = new(recordFailed, logged, log);
        await using (failures.ConfigureAwait(false))
        await using (consumer.ConfigureAwait(false))
        {
            consumer.Subscribe(topics, new LoggingListener(log));
            await _loop.RunAsync(
                token => consumer.ForEachAsync(
                    (record, stop) => HandleAsync(record, failures, stop),
                    (unreadable, stop) => SettleAsync(unreadable, failures, stop),
                    parallelism,
                    token),
                stoppingToken,
                failures.TakeAreNew,
                consumer.IdleAsync).ConfigureAwait(false);
        }
    }

    private async ValueTask HandleAsync(
        ConsumeResult<TKey, TValue> record, RecordFailures failures, CancellationToken cancellation)
    {
        try
        {
            await handler.HandleAsync(record, cancellation).ConfigureAwait(false);
            failures.Succeeded(record.Partition, record.Offset);
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            if (!await failures.TrySettleAsync(record.Raw, error, cancellation).ConfigureAwait(false))
            {
                throw;
            }
        }
    }

    private static async ValueTask SettleAsync(
        RecordDeserializationException unreadable, RecordFailures failures, CancellationToken cancellation)
    {
        if (!await failures.TrySettleAsync(unreadable.Record, unreadable, cancellation).ConfigureAwait(false))
        {
            throw unreadable;
        }
    }
}
