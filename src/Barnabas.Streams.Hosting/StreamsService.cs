using Microsoft.Extensions.Hosting;

namespace Barnabas.Streams.Hosting;

/// <summary>
/// Runs an instance for the lifetime of the host. A failure is handled according to the host's options. It begins to
/// stop with the host, not when its turn among the services comes, because the host's deadline counts from then.
/// </summary>
internal sealed class StreamsService(KafkaStreams streams) : BackgroundService, IHostedLifecycleService
{
    private readonly CancellationTokenSource _stopping = new();

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => _stopping.CancelAsync();

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, _stopping.Token);
        await streams.RunAsync(stop.Token).ConfigureAwait(false);
    }
}
