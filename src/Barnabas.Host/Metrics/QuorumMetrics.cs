using Barnabas.Broker;
using Barnabas.Raft;

namespace Barnabas.Host;

/// <summary>
/// The metrics of the metadata quorum; none has samples with ZooKeeper. Strimzi's rules for the JMX exporter leave the
/// hyphens out of the types of these MBeans, so most have two names.
/// </summary>
internal static class QuorumMetrics
{
    private const string Bean = "kafka.server:type=raft-metrics,name=";
    private const double MillisecondsPerMicrosecond = 0.001;

    public static void AddTo(MetricRegistry registry, BrokerNode broker, TimeProvider time)
    {
        AddState(registry, broker);
        AddRecords(registry, broker, time);
        AddTraffic("request-total", "requests", static traffic => traffic.Requests);
        AddTraffic("response-total", "responses", static traffic => traffic.Responses);
        AddTraffic("outgoing-byte-total", "bytes", static traffic => traffic.RequestBytes);
        AddTraffic("incoming-byte-total", "bytes", static traffic => traffic.ResponseBytes);
        registry.Add(
            "kafka.controller:type=KafkaController,name=MetadataErrorCount",
            MetricKind.Value,
            "errors",
            Of(broker, static counters => counters.Faults.Value));
        registry.Add(
            "barnabas:type=controller,name=queued_commands",
            MetricKind.Value,
            "commands",
            () => broker.Gauges?.Quorum is { } quorum ? [Sample.Of(quorum.QueuedCommands)] : []);

        void AddTraffic(string name, string unit, Func<PeerTraffic, Counter> counter) => registry.Add(
            WithoutHyphens("kafka.server:type=raft-channel-metrics,name=" + name, MetricKind.Count),
            MetricKind.Count,
            unit,
            Of(broker, counters => counter(counters.Traffic).Value));
    }

    private static void AddState(MetricRegistry registry, BrokerNode broker)
    {
        Add("current-leader", "node", static quorum => quorum.Leader);
        Add("current-vote", "node", static quorum => quorum.Vote);
        Add("current-epoch", "epoch", static quorum => quorum.Epoch);
        Add("high-watermark", "offset", static quorum => quorum.HighWatermark);
        Add("log-end-offset", "offset", static quorum => quorum.LogEndOffset);
        Add("number-of-voters", "nodes", static quorum => quorum.Voters);
        // In Kafka the value is a text. Here it is a label, and the value is always 1.
        const string State = Bean + "current-state";
        registry.Add(State, MetricKind.Value, "state", Role("state"));
        registry.Add(WithoutHyphens(State, MetricKind.Value), MetricKind.Value, "state", Role("current_state"));

        void Add(string name, string unit, Func<QuorumFigures, double> read) =>
            AddTwice(registry, name, unit, () => broker.Gauges?.Quorum is { } quorum ? [Sample.Of(read(quorum))] : []);

        Func<IEnumerable<Sample>> Role(string label) =>
            () => broker.Gauges?.Quorum is { } quorum ? [Sample.Of(1, (label, NameOf(quorum.Role)))] : [];
    }

    private static void AddRecords(MetricRegistry registry, BrokerNode broker, TimeProvider time)
    {
        AddRate("append-records-rate", static counters => counters.Appended);
        AddRate("fetch-records-rate", static counters => counters.Fetched);
        RecentDistribution recent = new();
        AddLatency("commit-latency-avg", static commits => (double)commits.Sum / Math.Max(1, commits.Count));
        AddLatency("commit-latency-max", static commits => commits.Quantile(1));

        void AddRate(string name, Func<QuorumCounters, Counter> counter)
        {
            RecentRate rate = new(() => counter(broker.Gauges!.QuorumCounters!).Value, time);
            AddTwice(registry, name, "records/s", Of(broker, _ => rate.PerSecond()));
        }

        void AddLatency(string name, Func<HistogramSnapshot, double> read) => AddTwice(
            registry,
            name,
            "ms",
            Of(broker, counters =>
                read(recent.Of(counters.CommitLatency.Snapshot(), time.Monotonic)) * MillisecondsPerMicrosecond));
    }

    private static void AddTwice(MetricRegistry registry, string name, string unit, Func<IEnumerable<Sample>> read)
    {
        registry.Add(Bean + name, MetricKind.Value, unit, read);
        registry.Add(WithoutHyphens(Bean + name, MetricKind.Value), MetricKind.Value, unit, read);
    }

    private static MetricName WithoutHyphens(string bean, MetricKind kind)
    {
        int name = bean.IndexOf(',', StringComparison.Ordinal);
        string type = bean[..name].Replace("-", "", StringComparison.Ordinal);
        return MetricName.Parse(bean, kind).As(MetricName.Parse(type + bean[name..], kind).Family);
    }

    private static Func<IEnumerable<Sample>> Of(BrokerNode broker, Func<QuorumCounters, double> read) =>
        () => broker.Gauges?.QuorumCounters is { } counters ? [Sample.Of(read(counters))] : [];

    private static string NameOf(QuorumRole role) => role switch
    {
        QuorumRole.Leader => "leader",
        QuorumRole.Follower => "follower",
        QuorumRole.Candidate => "candidate",
        QuorumRole.Prospective => "prospective",
        QuorumRole.Resigned => "resigned",
        _ => "unattached",
    };
}
