using Barnabas.Broker;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Host;

/// <summary>The gauges of a node under Kafka's names, computed on request.</summary>
internal static class StateMetrics
{
    /// <param name="transactionTimeoutMax"><c>transaction.max.timeout.ms</c>.</param>
    public static void AddTo(
        MetricRegistry registry,
        BrokerNode broker,
        Func<NodeState> state,
        TimeSpan transactionTimeoutMax,
        TimeProvider time)
    {
        registry.Add("kafka.server:type=KafkaServer,name=BrokerState", "state", () => BrokerState(state()));
        registry.Add("barnabas:type=node,name=problems", "problems", () => broker.Problems.Count);
        PartitionMetrics.AddTo(registry, broker, transactionTimeoutMax, time);
        AddLogs(registry, broker);
        AddWaiting(registry, broker);
        AddController(registry, broker, time);
    }

    /// <summary>The space of each log directory. A directory is left out if its file system fails.</summary>
    public static void AddSpace(MetricRegistry registry, IDisk disk, IReadOnlyList<string> directories)
    {
        const string Bean = "barnabas:type=log_directory,name=";
        registry.Add(Bean + "free_bytes", MetricKind.Value, "bytes", () => Read(disk.FreeBytes));
        registry.Add(Bean + "capacity_bytes", MetricKind.Value, "bytes", () => Read(disk.TotalBytes));

        IEnumerable<Sample> Read(Func<string, long> measure)
        {
            foreach (string directory in directories)
            {
                if (BytesOf(directory, measure) is { } bytes)
                {
                    yield return Sample.Of(bytes, ("directory", directory));
                }
            }
        }
    }

    private static long? BytesOf(string directory, Func<string, long> measure)
    {
        try
        {
            return measure(directory);
        }
        catch (DiskException)
        {
            return null;
        }
    }

    /// <summary>Kafka's numbers. Recovery of logs is not distinguished from starting.</summary>
    private static double BrokerState(NodeState state) => state switch
    {
        NodeState.Opening => 1,
        NodeState.Ready => 3,
        NodeState.Closing => 7,
        _ => 0,
    };

    private static void AddLogs(MetricRegistry registry, BrokerNode broker)
    {
        Add("Size", "bytes", static log => log.SizeInBytes);
        Add("LogStartOffset", "offset", static log => log.LogStartOffset.Value);
        Add("LogEndOffset", "offset", static log => log.LogEndOffset.Value);
        Add("NumLogSegments", "segments", static log => log.SegmentCount);
        registry.Add(
            "kafka.log:type=LogManager,name=OfflineLogDirectoryCount",
            "directories",
            () => broker.Gauges?.OfflineDirectories ?? 0);

        registry.Add("barnabas:type=log,name=logs_in_recovery", "logs", () => broker.Gauges?.LogsInRecovery ?? 0);

        registry.Add(
            "barnabas:type=log,name=partitions_with_lost_records",
            "partitions",
            () => broker.Gauges?.Partitions
                .Count(static partition => partition.IsOnline && partition.Log.HasLostRecords) ?? 0);

        void Add(string name, string unit, Func<PartitionLog, double> read) => registry.Add(
            "kafka.log:type=Log,name=" + name, MetricKind.Value, unit, () => ReadLogs(broker, read));
    }

    private static IEnumerable<Sample> ReadLogs(BrokerNode broker, Func<PartitionLog, double> read)
    {
        foreach (Partition partition in broker.Gauges?.Partitions ?? [])
        {
            if (!PartitionMetrics.IsOffline(partition))
            {
                yield return Sample.Of(
                    read(partition.Log), ("topic", partition.Id.Topic), ("partition", $"{partition.Id.Partition}"));
            }
        }
    }

    private static void AddWaiting(MetricRegistry registry, BrokerNode broker)
    {
        TrafficCounters traffic = broker.Traffic;
        // Released requests are read first, so that the difference is never negative.
        registry.Add(
            "kafka.server:type=DelayedOperationPurgatory,name=PurgatorySize",
            MetricKind.Value,
            "requests",
            () =>
            [
                Sample.Of(
                    -traffic.ProducesReleased.Value + traffic.ProducesParked.Value, ("delayedoperation", "Produce")),
                Sample.Of(
                    -traffic.FetchesReleased.Value + traffic.FetchesParked.Value, ("delayedoperation", "Fetch")),
                .. TieringMetrics.Waiting(broker),
            ]);
        const string Sessions = "kafka.server:type=FetchSessionCache,name=";
        registry.Add(
            Sessions + "NumIncrementalFetchSessions", "sessions", () => broker.Gauges?.FetchSessions.Count ?? 0);
        registry.Add(
            Sessions + "IncrementalFetchSessionEvictionsPerSec",
            MetricKind.Count,
            "sessions",
            () => [Sample.Of(broker.Gauges?.FetchSessions.Evictions ?? 0)]);
    }

    private static void AddController(MetricRegistry registry, BrokerNode broker, TimeProvider time)
    {
        registry.Add(
            "kafka.server:type=broker-metadata-metrics,name=last-applied-record-offset",
            "offset",
            () => broker.Image.Offset);
        registry.Add(
            "kafka.server:type=broker-metadata-metrics,name=last-applied-record-lag-ms",
            "ms",
            () => broker.Image.TimestampMs is >= 0 and var last ? Math.Max(0, time.UnixMilliseconds - last) : 0);
        Add("ActiveControllerCount", "controllers", () =>
            broker.Gauges is { IsActiveController: true } ? 1 : 0);
        Add("ActiveBrokerCount", "brokers", () => broker.Image.Brokers.Values.Count(static b => !b.Fenced));
        Add("FencedBrokerCount", "brokers", () => broker.Image.Brokers.Values.Count(static b => b.Fenced));
        Add("ZkMigrationState", "state", () => (int)broker.Image.Migration.State);
        Add("MigratingZkBrokerCount", "brokers", () =>
            broker.Image.Brokers.Values.Count(static b => b.IsMigratingZkBroker));
        Add("GlobalTopicCount", "topics", () => broker.Image.Topics.Count);
        Add("GlobalPartitionCount", "partitions", () => broker.Image.Topics.PartitionCount);
        Add("OfflinePartitionsCount", "partitions", () => Count(broker.Image, static p => p.Leader == BrokerId.None));
        Add("PreferredReplicaImbalanceCount", "partitions", () =>
            Count(broker.Image, static partition => partition.Leader != partition.Replicas[0]));

        void Add(string name, string unit, Func<double> read) =>
            registry.Add("kafka.controller:type=KafkaController,name=" + name, unit, read);
    }

    private static int Count(MetadataImage image, Func<PartitionImage, bool> counts)
    {
        int count = 0;
        foreach (TopicImage topic in image.Topics.All)
        {
            for (int number = 0; number < topic.PartitionLimit; number++)
            {
                count += topic.TryGetPartition(number, out PartitionImage? partition) && counts(partition) ? 1 : 0;
            }
        }

        return count;
    }
}
