using Aspire.Hosting.ApplicationModel;
using Barnabas.Client.Testing;
using Microsoft.Extensions.Logging;

namespace Barnabas.Aspire;

/// <summary>Runs the cluster of a resource, and reports its state and its log to Aspire.</summary>
internal sealed partial class ClusterRunner(BarnabasResource resource) : IDisposable
{
    private readonly Lock _gate = new();
    private EmbeddedCluster? _cluster;
    private bool _isDisposed;

    public async Task StartAsync(InitializeResourceEvent context, CancellationToken cancellation)
    {
        try
        {
            // Waits for the resources that this one is configured to wait for.
            await context.Eventing.PublishAsync(
                new BeforeResourceStartedEvent(resource, context.Services), cancellation).ConfigureAwait(false);
            await PublishAsync(context, KnownResourceStates.Starting).ConfigureAwait(false);
            EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(
                resource.Options with { Log = resource.Options.Log + (line => LogLine(context.Logger, line)) },
                cancellation).ConfigureAwait(false);
            Keep(cluster);
            resource.OnStarted(cluster);
            await context.Eventing.PublishAsync(
                new ConnectionStringAvailableEvent(resource, context.Services), cancellation).ConfigureAwait(false);
            await context.Notifications.PublishUpdateAsync(resource, before => before with
            {
                State = KnownResourceStates.Running,
                StartTimeStamp = DateTime.UtcNow,
                Properties =
                    [.. before.Properties, new(CustomResourceKnownProperties.Source, cluster.BootstrapServers)],
            }).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            resource.OnFailed(error);
            LogFailure(context.Logger, error.Message);
            await PublishAsync(context, KnownResourceStates.FailedToStart).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        _cluster?.Dispose();
    }

    [LoggerMessage(LogLevel.Information, "{Line}")]
    private static partial void LogLine(ILogger logger, string line);

    [LoggerMessage(LogLevel.Error, "The cluster did not start: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);

    private void Keep(EmbeddedCluster cluster)
    {
        lock (_gate)
        {
            if (!_isDisposed)
            {
                _cluster = cluster;
                return;
            }
        }

        cluster.Dispose();
        throw new OperationCanceledException("The application has ended.");
    }

    private Task PublishAsync(InitializeResourceEvent context, string state) =>
        context.Notifications.PublishUpdateAsync(resource, before => before with { State = state });
}
