using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Barnabas.Streams.Hosting;

/// <summary>Health check of an instance, based on its state. Sends no requests to the cluster.</summary>
internal sealed class StreamsHealth(KafkaStreams streams) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        StreamsState state = streams.State;
        return Task.FromResult(state switch
        {
            _ when streams.Stuck is { } stuck => new HealthCheckResult(context.Registration.FailureStatus, stuck),
            StreamsState.Running => HealthCheckResult.Healthy($"{state}"),
            StreamsState.Created or StreamsState.Starting =>
                HealthCheckResult.Degraded($"{state}, {streams.RecordsToRestore} record(s) to restore"),
            _ => new HealthCheckResult(context.Registration.FailureStatus, $"{state}"),
        });
    }
}
