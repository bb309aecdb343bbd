using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Barnabas.Client.Hosting;

/// <summary>
/// Holds the clients that are registered as services to the host's deadline for stopping, also when the container
/// disposes them afterwards.
/// </summary>
internal sealed class ClientShutdown(IOptions<HostOptions> host) : IHostedLifecycleService, IDisposable
{
    private readonly StopDeadline _deadline = new(host.Value.ShutdownTimeout);
    private readonly ConcurrentQueue<KafkaProducerBase> _producers = new();

    public void Add(KafkaProducerBase producer)
    {
        producer.LimitDisposal(_deadline.ForProducer);
        _producers.Enqueue(producer);
    }

    public void Add(KafkaConsumerBase consumer) => consumer.LimitDisposal(_deadline.ForConsumer);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _deadline.Begin(cancellationToken);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Called after all services have stopped, which may produce until then.</summary>
    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        CancellationToken limit = _deadline.ForProducer();
        return Task.WhenAll(_producers.Select(producer => DeliverAsync(producer, limit)));
    }

    public void Dispose() => _deadline.Dispose();

    // A producer that has delivered everything stays open until it is disposed: services may use it in their Dispose.
    private static async Task DeliverAsync(KafkaProducerBase producer, CancellationToken limit)
    {
        try
        {
            await producer.FlushAsync(limit).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // Fails and reports the remaining records.
            await producer.CloseAsync(limit).ConfigureAwait(false);
        }
    }
}
