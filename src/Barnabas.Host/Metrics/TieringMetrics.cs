using Barnabas.Broker;

namespace Barnabas.Host;

/// <summary>Apache Kafka's metrics of tiered storage. They have no samples on a node without it.</summary>
internal sealed class TieringMetrics(MetricRegistry registry, BrokerNode broker, TimeProvider time)
{
    private const string Topics = "kafka.server:type=BrokerTopicMetrics,name=";
    private const string Manager = "kafka.log.remote:type=RemoteLogManager,name=";
    private const double MillisecondsPerMicrosecond = 0.001;

    public static void AddTo(MetricRegistry registry, BrokerNode broker, TimeProvider time)
    {
        TieringMetrics metrics = new(registry, broker, time);
        metrics.AddTopics();
        metrics.AddWorkers();
        metrics.AddWaits();
    }

    /// <summary>Further samples of <c>PurgatorySize</c>.</summary>
    public static Sample[] Waiting(BrokerNode broker) => broker.Tiering is not { } tiering ? [] :
    [
        Sample.Of(tiering.UnfinishedReads, ("delayedoperation", "RemoteFetch")),
        Sample.Of(
            -tiering.Counters.SearchesEnded.Value + tiering.Counters.SearchesStarted.Value,
            ("delayedoperation", "RemoteListOffsets")),
    ];

    private void AddTopics()
    {
        foreach (RemoteCount count in Enum.GetValues<RemoteCount>())
        {
            string unit = count is RemoteCount.RemoteCopyBytes or RemoteCount.RemoteFetchBytes ? "bytes" : "requests";
            Add($"{Topics}{count}PerSec", MetricKind.Count, unit, tiering => tiering.Counters.ByTopic(count)
                .Select(static entry => Sample.Of(entry.Value, ("topic", entry.Topic)))
                .Prepend(Sample.Of(tiering.Counters.Total(count))));
        }

        AddSum("RemoteCopyLagBytes", "bytes", static log => log.CopyLagBytes);
        AddSum("RemoteCopyLagSegments", "segments", static log => log.CopyLagSegments);
        AddSum("RemoteDeleteLagBytes", "bytes", static log => log.DeleteLagBytes);
        AddSum("RemoteDeleteLagSegments", "segments", static log => log.DeleteLagSegments);
        AddSum("RemoteLogMetadataCount", "segments", static log => log.RemoteSegments);
        AddSum("RemoteLogSizeBytes", "bytes", static log => log.RemoteBytes);
        AddSum("RemoteLogSizeComputationTime", "ms", static log => log.RetentionTime.TotalMilliseconds);
        AddPercent("RetentionSizeInPercent", static log => log.RetentionPercent);
        AddPercent("LocalRetentionSizeInPercent", static log => log.LocalRetentionPercent);

        void AddSum(string name, string unit, Func<RemoteLogFigures, double> read) =>
            Add(Topics + name, MetricKind.Value, unit, tiering => tiering.Figures()
                .GroupBy(static log => log.Partition.Topic)
                .Select(topic => Sample.Of(topic.Sum(read), ("topic", topic.Key)))
                .Prepend(Sample.Of(tiering.Figures().Sum(read))));

        void AddPercent(string name, Func<RemoteLogFigures, double> read) =>
            Add(Manager + name, MetricKind.Value, "percent", tiering => tiering.Figures().Select(log =>
                Sample.Of(read(log), ("topic", log.Partition.Topic), ("partition", $"{log.Partition.Partition}"))));
    }

    private void AddWorkers()
    {
        // Kafka has deprecated the second name.
        foreach (string domain in (string[])["kafka.log.remote", "org.apache.kafka.storage.internals.log"])
        {
            string readers = $"{domain}:type=RemoteStorageThreadPool,name=RemoteLogReader";
            AddValue(readers + "TaskQueueSize", "requests", static storage => storage.WaitingReads);
            AddValue(readers + "AvgIdlePercent", "ratio", static storage => storage.IdleShares.Readers);
        }

        AddValue(
            Manager + "RemoteLogManagerTasksAvgIdlePercent", "ratio", static storage => storage.IdleShares.Copiers);
        registry.Add(
            Manager + "RemoteLogReaderFetchRateAndTimeMs",
            MetricKind.Distribution,
            "ms",
            () => broker.Tiering is { } tiering ? [Sample.Of(tiering.Counters.ReadTimes)] : [],
            MillisecondsPerMicrosecond);
    }

    private void AddWaits()
    {
        AddExpired("DelayedRemoteFetchMetrics", _ => broker.Traffic.RemoteFetchesExpired);
        AddExpired("DelayedRemoteListOffsetsMetrics", static tiering => tiering.Counters.SearchesExpired);
        AddThrottling("copy", static tiering => tiering.Throttling.Copies);
        AddThrottling("fetch", static tiering => tiering.Throttling.Fetches);

        void AddExpired(string type, Func<TieredStorage, Counter> read) => Add(
            $"kafka.server:type={type},name=ExpiresPerSec",
            MetricKind.Count,
            "requests",
            tiering => [Sample.Of(read(tiering).Value)]);
    }

    private void AddThrottling(string quota, Func<TieredStorage, Histogram> histogram)
    {
        RecentDistribution recent = new();
        AddTime("avg", static waits => (double)waits.Sum / Math.Max(1, waits.Count));
        AddTime("max", static waits => waits.Quantile(1));

        void AddTime(string name, Func<HistogramSnapshot, double> read) => AddValue(
            $"kafka.server:type=RemoteLogManager,name=remote-{quota}-throttle-time-{name}",
            "ms",
            tiering => read(recent.Of(histogram(tiering).Snapshot(), time.Monotonic)) * MillisecondsPerMicrosecond);
    }

    private void AddValue(string bean, string unit, Func<TieredStorage, double> read) =>
        Add(bean, MetricKind.Value, unit, tiering => [Sample.Of(read(tiering))]);

    private void Add(string bean, MetricKind kind, string unit, Func<TieredStorage, IEnumerable<Sample>> read) =>
        registry.Add(bean, kind, unit, () => broker.Tiering is { } tiering ? read(tiering) : []);
}
