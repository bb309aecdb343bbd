using Barnabas.Broker;

namespace Barnabas.Host;

/// <summary>Apache Kafka's metrics of tiered storage. They have no samples on a node without it.</summary>
internal static class TieringMetrics
{
    private const string Topics = "kafka.server:type=BrokerTopicMetrics,name=";
    private const string Readers = "org.apache.kafka.storage.internals.log:type=RemoteStorageThreadPool,name=";
    private const string Manager = "kafka.log.remote:type=RemoteLogManager,name=";

    public static void AddTo(MetricRegistry registry, BrokerNode broker)
    {
        foreach (RemoteCount count in Enum.GetValues<RemoteCount>())
        {
            string unit = count is RemoteCount.RemoteCopyBytes or RemoteCount.RemoteFetchBytes ? "bytes" : "requests";
            Add($"{Topics}{count}PerSec", MetricKind.Count, unit, tiering => tiering.Counters.ByTopic(count)
                .Select(static one => Sample.Of(one.Value, ("topic", one.Topic)))
                .Prepend(Sample.Of(tiering.Counters.Total(count))));
        }

        AddSum("RemoteCopyLagBytes", "bytes", static log => log.CopyLagBytes);
        AddSum("RemoteCopyLagSegments", "segments", static log => log.CopyLagSegments);
        AddSum("RemoteDeleteLagBytes", "bytes", static log => log.DeleteLagBytes);
        AddSum("RemoteDeleteLagSegments", "segments", static log => log.DeleteLagSegments);
        AddSum("RemoteLogMetadataCount", "segments", static log => log.RemoteSegments);
        AddSum("RemoteLogSizeBytes", "bytes", static log => log.RemoteBytes);
        AddValue(Readers + "RemoteLogReaderTaskQueueSize", "requests", static one => one.WaitingReads);
        AddValue(Readers + "RemoteLogReaderAvgIdlePercent", "ratio", static one => one.IdleShares.Readers);
        AddValue(Manager + "RemoteLogManagerTasksAvgIdlePercent", "ratio", static one => one.IdleShares.Copiers);

        void AddValue(string bean, string unit, Func<TieredStorage, double> read) =>
            Add(bean, MetricKind.Value, unit, tiering => [Sample.Of(read(tiering))]);

        void AddSum(string name, string unit, Func<RemoteLogFigures, long> read) =>
            Add(Topics + name, MetricKind.Value, unit, tiering => tiering.Figures()
                .GroupBy(static log => log.Partition.Topic)
                .Select(topic => Sample.Of(topic.Sum(read), ("topic", topic.Key)))
                .Prepend(Sample.Of(tiering.Figures().Sum(read))));

        void Add(string bean, MetricKind kind, string unit, Func<TieredStorage, IEnumerable<Sample>> read) =>
            registry.Add(bean, kind, unit, () => broker.Tiering is { } tiering ? read(tiering) : []);
    }
}
