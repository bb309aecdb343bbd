using System.Globalization;

using Barnabas.Broker;
using Barnabas.Coordination;

namespace Barnabas.Host;

/// <summary>The metrics of the share coordinator under Kafka's names.</summary>
internal static class ShareCoordinatorMetrics
{
    private const string Bean = "kafka.server:type=share-coordinator-metrics,name=";

    public static void AddTo(MetricRegistry registry, BrokerNode broker)
    {
        registry.Add(Bean + "write-total", MetricKind.Count, "writes", () => [Sample.Of(Counters()?.Writes ?? 0)]);
        registry.Add(Bean + "write-latency-avg", "ms", () => Counters()?.AverageWrite.TotalMilliseconds ?? 0);
        registry.Add(Bean + "write-latency-max", "ms", () => Counters()?.LongestWrite.TotalMilliseconds ?? 0);
        registry.Add(
            Bean + "last-pruned-offset",
            MetricKind.Value,
            "offset",
            () => (Counters()?.PrunedOffsets ?? []).Select(static pruned => Sample.Of(
                pruned.Offset,
                ("topic", "__share_group_state"),
                ("partition", pruned.Partition.ToString(CultureInfo.InvariantCulture)))));

        ShareCoordinatorCounters? Counters() => broker.ShareCoordinator?.Counters;
    }
}
