using Barnabas.Broker;
using Barnabas.Coordination;
using Barnabas.Replication;

namespace Barnabas.Host;

/// <summary>The counters of a broker under Kafka's names. Gauges are in <see cref="StateMetrics"/>.</summary>
internal static class BrokerMetrics
{
    public static void AddTo(MetricRegistry registry, BrokerNode broker)
    {
        AddTopics(registry, broker);
        AddReplication(registry, broker.Traffic.Replication);
        AddConnections(registry, broker.ConnectionCounters);
        AddGroups(registry, broker);
        AddTransactions(registry, broker);
        AddLoads(registry, "group", () => broker.Groups?.RuntimeCounters);
        AddLoads(registry, "transaction", () => broker.Transactions?.RuntimeCounters);
        AddLoads(registry, "share", () => broker.ShareCoordinator?.RuntimeCounters);
    }

    private static void AddTopics(MetricRegistry registry, BrokerNode broker)
    {
        Add("MessagesInPerSec", "messages", TopicCount.MessagesIn);
        Add("BytesInPerSec", "bytes", TopicCount.BytesIn);
        Add("BytesOutPerSec", "bytes", TopicCount.BytesOut);
        Add("BytesRejectedPerSec", "bytes", TopicCount.BytesRejected);
        Add("TotalProduceRequestsPerSec", "requests", TopicCount.Produces);
        Add("TotalFetchRequestsPerSec", "requests", TopicCount.Fetches);
        Add("FailedProduceRequestsPerSec", "requests", TopicCount.FailedProduces);
        Add("FailedFetchRequestsPerSec", "requests", TopicCount.FailedFetches);

        void Add(string name, string unit, TopicCount what) => registry.Add(
            "kafka.server:type=BrokerTopicMetrics,name=" + name, MetricKind.Count, unit, () => Read(broker, what));
    }

    private static void AddReplication(MetricRegistry registry, ReplicationCounters counters)
    {
        const string Traffic = "kafka.server:type=BrokerTopicMetrics,name=";
        const string Replicas = "kafka.server:type=ReplicaManager,name=";
        registry.Add(Traffic + "ReplicationBytesInPerSec", "bytes", counters.BytesIn);
        registry.Add(Traffic + "ReplicationBytesOutPerSec", "bytes", counters.BytesOut);
        registry.Add(Traffic + "ReassignmentBytesInPerSec", "bytes", counters.ReassignmentBytesIn);
        registry.Add(Traffic + "ReassignmentBytesOutPerSec", "bytes", counters.ReassignmentBytesOut);
        registry.Add(Replicas + "IsrExpandsPerSec", "expands", counters.IsrExpansions);
        registry.Add(Replicas + "IsrShrinksPerSec", "shrinks", counters.IsrShrinks);
        registry.Add(Replicas + "FailedIsrUpdatesPerSec", "failedUpdates", counters.IsrRefusals);
        registry.Add(
            "kafka.controller:type=ControllerStats,name=UncleanLeaderElectionsPerSec",
            "elections",
            counters.UncleanElections);
    }

    /// <summary>One sample for all topics together, and one for each topic that had traffic.</summary>
    private static IEnumerable<Sample> Read(BrokerNode broker, TopicCount what)
    {
        yield return Sample.Of(broker.Traffic.AllTopics[what]);
        foreach (LocalTopic topic in broker.Gauges?.Topics ?? [])
        {
            if (topic.CountersIfAny is { } counters)
            {
                yield return Sample.Of(counters[what], ("topic", topic.Name));
            }
        }
    }

    private static void AddConnections(MetricRegistry registry, ConnectionCounters connections)
    {
        const string Bean = "kafka.server:type=socket-server-metrics,name=";
        registry.Add(Bean + "connection-creation-total", "connections", connections.Accepted);
        registry.Add(Bean + "connection-close-total", "connections", connections.Closed);
        registry.Add(
            Bean + "connection-count", "connections", () => connections.Accepted.Value - connections.Closed.Value);
        registry.Add(Bean + "connection-refused-total", "connections", connections.Refused);
        registry.Add(Bean + "expired-connections-killed-count", "connections", connections.IdleClosed);
        registry.Add(Bean + "invalid-requests-total", "connections", connections.BadFrames);
        registry.Add(Bean + "successful-authentication-total", "logins", connections.Logins.Succeeded);
        registry.Add(Bean + "failed-authentication-total", "logins", connections.Logins.Failed);
        registry.Add(Bean + "successful-reauthentication-total", "logins", connections.Logins.Repeated);
        registry.Add(Bean + "failed-reauthentication-total", "logins", connections.Logins.RepetitionsFailed);
        registry.Add(Bean + "expired-sessions-total", "connections", connections.Logins.Expired);
    }

    private static void AddGroups(MetricRegistry registry, BrokerNode broker)
    {
        const string Bean = "kafka.coordinator.group:type=GroupMetadataManager,name=";
        const string Coordinator = "kafka.server:type=group-coordinator-metrics,name=";
        registry.Add(Bean + "NumGroups", "groups", () => broker.Groups?.Counters.Groups() ?? 0);
        registry.Add(Bean + "NumOffsets", "offsets", () => broker.Groups?.Counters.Offsets ?? 0);
        foreach (ClassicGroupState state in Enum.GetValues<ClassicGroupState>())
        {
            registry.Add(Bean + $"NumGroups{state}", "groups", () => broker.Groups?.Counters.Groups(state) ?? 0);
        }

        registry.Add(
            Coordinator + "group-count",
            MetricKind.Value,
            "groups",
            () =>
            [
                .. Enum.GetValues<GroupKind>().Select(kind => Sample.Of(
                    broker.Groups?.Counters.Groups(kind) ?? 0, ("protocol", kind.ToString().ToLowerInvariant()))),
            ]);
        EpochGroupState[] states = Enum.GetValues<EpochGroupState>();
        AddKind("consumer", GroupKind.Consumer, [.. states.Where(static state => state != EpochGroupState.NotReady)]);
        AddKind("share", GroupKind.Share, [EpochGroupState.Empty, EpochGroupState.Stable, EpochGroupState.Dead]);
        AddKind("streams", GroupKind.Streams, states);
        AddCount("group-completed-rebalance-count", "rebalances", static c => c.CompletedRebalances);
        AddCount("offset-commit-count", "offsets", static c => c.OffsetCommits);
        AddCount("offset-expiration-count", "offsets", static c => c.OffsetExpirations);
        AddCount("offset-deletion-count", "offsets", static c => c.OffsetDeletions);

        void AddKind(string name, GroupKind kind, EpochGroupState[] ofKind)
        {
            registry.Add(
                $"{Coordinator}{name}-group-count",
                MetricKind.Value,
                "groups",
                () =>
                [
                    .. ofKind.Select(state => Sample.Of(
                        broker.Groups?.Counters.Groups(kind, state) ?? 0, ("state", state.ToString()))),
                ]);
            AddCount($"{name}-group-rebalance-count", "rebalances", c => c.Rebalances(kind));
        }

        void AddCount(string name, string unit, Func<GroupCounters, long> read) => registry.Add(
            Coordinator + name,
            MetricKind.Count,
            unit,
            () => [Sample.Of(broker.Groups is { } groups ? read(groups.Counters) : 0)]);
    }

    private static void AddTransactions(MetricRegistry registry, BrokerNode broker)
    {
        const string Bean = "kafka.coordinator.transaction:type=TransactionMarkerChannelManager,name=";
        registry.Add(
            Bean + "UnknownDestinationQueueSize",
            "transactions",
            () => broker.Transactions?.Counters.WithoutMarkers ?? 0);
        registry.Add(
            Bean + "LogAppendRetryQueueSize", "transactions", () => broker.Transactions?.Counters.WithoutRecord ?? 0);
    }

    private static void AddLoads(MetricRegistry registry, string coordinator, Func<CoordinatorCounters?> counters)
    {
        string bean = $"kafka.server:type={coordinator}-coordinator-metrics,name=partition-load-time-";
        registry.Add(bean + "max", "ms", () => counters()?.LongestLoad.TotalMilliseconds ?? 0);
        registry.Add(bean + "avg", "ms", () => counters()?.AverageLoad.TotalMilliseconds ?? 0);
    }
}
