using System.Text.Json;
using Barnabas.Broker;

namespace Barnabas.Host;

/// <summary>The number of requests, their errors and the phases of their time, under Kafka's names.</summary>
internal static class RequestMetrics
{
    private const string Bean = "kafka.network:type=RequestMetrics,name=";
    private const double MillisecondsPerMicrosecond = 0.001;
    private const double SecondsPerMicrosecond = 0.000_001;

    public static void AddTo(MetricRegistry registry, ConnectionCounters connections)
    {
        registry.Add(Bean + "RequestsPerSec", MetricKind.Count, "requests", () => CountRequests(connections));
        registry.Add(Bean + "ErrorsPerSec", MetricKind.Count, "errors", () => CountErrors(connections));
        AddTime("TotalTimeMs", static counters => counters.TotalTime);
        AddTime("LocalTimeMs", static counters => counters.LocalTime);
        AddTime("RequestQueueTimeMs", static counters => counters.QueueTime);
        AddTime("RemoteTimeMs", static counters => counters.RemoteTime);
        AddTime("ThrottleTimeMs", static counters => counters.ThrottleTime);
        registry.Add(
            "kafka.network:type=RequestChannel,name=RequestQueueSize", "requests", () => connections.QueuedRequests);
        registry.Add(
            "barnabas:type=network,name=send_wait_seconds",
            MetricKind.Distribution,
            "s",
            () => [Sample.Of(connections.SendWaits)],
            SecondsPerMicrosecond);

        void AddTime(string name, Func<RequestCounters, Histogram> time) => registry.Add(
            Bean + name,
            MetricKind.Distribution,
            "ms",
            () => connections.Requests.Select(kind => Sample.Of(time(kind), ("request", kind.Name))),
            MillisecondsPerMicrosecond);
    }

    private static IEnumerable<Sample> CountRequests(ConnectionCounters connections)
    {
        foreach (RequestCounters counters in connections.Requests)
        {
            for (int version = 0; version < counters.VersionLimit; version++)
            {
                if (counters.Of(version) is > 0 and var count)
                {
                    yield return Sample.Of(count, ("request", counters.Name), ("version", $"{version}"));
                }
            }
        }
    }

    private static IEnumerable<Sample> CountErrors(ConnectionCounters connections) =>
        from counters in connections.Requests
        from counted in counters.Errors
        let name = JsonNamingPolicy.SnakeCaseUpper.ConvertName(counted.Error.ToString())
        select Sample.Of(counted.Count, ("request", counters.Name), ("error", name));
}
