using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Barnabas.Client.Hosting;

/// <summary>Checks whether the hosted consumers of a process handle records.</summary>
internal sealed class ConsumerHealth(IEnumerable<IHostedService> services) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        HealthStatus status = HealthStatus.Healthy;
        Exception? error = null;
        List<string> failures = [];
        foreach (HandlingService service in services.OfType<HandlingService>())
        {
            if (service.ExecuteTask is { IsFaulted: true, Exception: { } ended })
            {
                status = context.Registration.FailureStatus;
                error = ended.InnerException;
                failures.Add($"{service.Name} has ended: {error?.Message}");
            }
            else if (service.Stuck is { } stuck)
            {
                status = context.Registration.FailureStatus;
                failures.Add($"{service.Name} is stuck: {stuck}");
            }
            else if (service.Interruption is { } interruption)
            {
                status = (HealthStatus)Math.Min((int)status, (int)HealthStatus.Degraded);
                error ??= interruption;
                failures.Add($"{service.Name} tries again after: {interruption.Message}");
            }
        }

        return Task.FromResult(new HealthCheckResult(
            status, failures.Count == 0 ? "all consumers run" : string.Join("; ", failures), error));
    }
}
