using Barnabas.Broker;
using Barnabas.Replication;

namespace Barnabas.Host;

/// <summary>
/// Topics and partitions under the names of the common Kafka exporter. That is one process for a whole cluster, so only
/// one node reports each value: the leader of a partition, or the active controller.
/// </summary>
internal static class TopicMetrics
{
    public static void AddTo(MetricRegistry registry, BrokerNode broker)
    {
        registry.Add(
            "kafka:type=broker,name=info",
            MetricKind.Value,
            "brokers",
            () => broker is { Groups: not null, Gauges.Self: var self } ? [Sample.Of(1, ("id", $"{self.Value}"))] : []);
        registry.Add(
            "kafka:type=topic,name=partitions",
            MetricKind.Value,
            "partitions",
            () => broker.Gauges is { IsActiveController: true }
                ? broker.Image.Topics.All.Select(static topic => Sample.Of(topic.PartitionLimit, ("topic", topic.Name)))
                : []);
        Add("current_offset", "offset", static partition => partition.Log.HighWatermark.Value);
        Add("oldest_offset", "offset", static partition => partition.Log.LogStartOffset.Value);
        Add("replicas", "replicas", static partition => partition.Leadership.ReplicationFactor);
        Add("in_sync_replica", "replicas", static partition => partition.Leadership.InSyncReplicas.Length);
        Add("under_replicated_partition", "boolean", static partition =>
            partition.Leadership.IsUnderReplicated ? 1 : 0);
        Add("leader_is_preferred", "boolean", static partition =>
            partition.Leadership is { Replicas: [var first, ..] } now && first == now.Leader ? 1 : 0);

        void Add(string name, string unit, Func<Partition, double> read) => registry.Add(
            "kafka:type=topic_partition,name=" + name,
            MetricKind.Value,
            unit,
            () => PartitionMetrics.OfLed(broker, read));
    }
}
