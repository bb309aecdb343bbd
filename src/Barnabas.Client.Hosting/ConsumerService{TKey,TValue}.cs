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
    Func<FailedRecord, FailureResponse>? recordFailed,
    TimeSpan shutdownTimeout)
    : HandlingService(log, options.Time, shutdownTimeout)
{
    protected override async Task ConsumeAsync(CancellationToken stop)
    {
        ConsumerOptions logged = Log.Listen(options);
        KafkaConsumer<TKey, TValue> consumer = new(
            logged with
            {
                // A handler cannot commit or store offsets itself: a record counts as processed when it returns.
                EnableAutoCommit = true,
                EnableAutoOffsetStore = true,
            },
            deserializers.Keys,
            deserializers.Values);
        RecordFailures failures = new(recordFailed, logged, Log, ClosingLimit);
        consumer.LimitDisposal(ClosingLimit);
        Control(consumer.Handlers);
        await using (failures.ConfigureAwait(false))
        await using (consumer.ConfigureAwait(false))
        {
            consumer.Subscribe(topics, new LoggingListener(Log));
            await Loop.RunAsync(
                starting => consumer.ForEachAsync(
                    (record, token) => HandleAsync(record, failures, token),
                    (unreadable, token) => SettleAsync(unreadable, failures, token),
                    parallelism,
                    starting),
                stop,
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
