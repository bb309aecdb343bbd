using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Keys that Kafka does not have. They can be in the same file; Kafka ignores them.</summary>
public static class BarnabasKeys
{
    public static readonly ConfigKey<string> MetricsListener =
        Key<string>("barnabas.metrics.listener", Text, "", Medium, Fixed,
            "Where metrics, health and readiness are served over HTTP, as host:port, and the web console. Empty: " +
            "nowhere. Metrics need no login, so the address should not be reachable from outside.",
            new HostAndPortRule());

    public static readonly ConfigKey<int> ReactorThreads =
        Key<int>("barnabas.reactor.threads", Int, "0", Medium, Fixed,
            "How many threads serve connections. 0: seven for every eight processors, and at least one.",
            Between(0, 256));

    public static readonly ConfigKey<int> ConnectionInFlightMaxBytes =
        Key<int>("barnabas.connection.in.flight.max.bytes", Int, "16777216", Medium, Fixed,
            "How many bytes of requests one connection may have unanswered. At the limit the node stops reading from " +
            "it " +
            "until answers are out; a single request may be larger, up to socket.request.max.bytes.",
            AtLeast(65536));

    public static readonly ConfigKey<long> RequestsMemoryMaxBytes =
        Key<long>("barnabas.requests.memory.max.bytes", Long, "1073741824", Low, Fixed,
            "Memory for the requests of all connections that have arrived in part. At least twice " +
            "socket.request.max.bytes is used. The default is lower on a node with little memory.",
            AtLeast(4194304));

    public static readonly ConfigKey<long> IndexMemoryMaxBytes =
        Key<long>("barnabas.index.memory.max.bytes", Long, "268435456", Low, Fixed,
            "Memory for the indexes of segments; those that do not fit are read again when they are needed. The " +
            "default is lower on a node with little memory.",
            AtLeast(1048576));

    public static readonly ConfigKey<int> RecoveryWaitMs =
        Key<int>("barnabas.recovery.wait.ms", Int, "2000", Low, Fixed,
            "How long a broker recovers logs after a crash before it begins to serve. It recovers the rest in the " +
            "background and serves each partition when its log is ready. In KRaft mode only.",
            AtLeast(0));

    public static readonly ConfigKey<int> DiskHangTimeoutMs =
        Key<int>("barnabas.disk.hang.timeout.ms", Int, "20000", Medium, Fixed,
            "A broker hands the partitions of a log directory over to other brokers while a write to it takes " +
            "longer than this, unless it coordinates groups beside Apache Kafka or an earlier release. 0 turns the " +
            "check off.",
            AtLeast(0));

    public static readonly ConfigKey<bool> DeathDetectionEnable =
        Key<bool>("barnabas.death.detection.enable", Bool, "true", Medium, Fixed,
            "Whether a node whose process has ended is replaced at once, as controller and as broker, instead of " +
            "after controller.quorum.fetch.timeout.ms and broker.session.timeout.ms. A broker that is lost again and " +
            "again is then taken back later each time, up to half a minute, unless a partition needs it. " +
            "False also turns barnabas.silence.timeout.ms off.");

    public static readonly ConfigKey<int> SilenceTimeoutMs =
        Key<int>("barnabas.silence.timeout.ms", Int, "500", Medium, Fixed,
            "A broker or active controller that several nodes have not heard for this long is " +
            "replaced. The time grows by itself, up to eight times, while gaps recur. Use the same value on all nodes.",
            Between(100, 600_000));

    public static readonly ConfigKey<IReadOnlyList<string>> AbsentVoters =
        Key<IReadOnlyList<string>>("barnabas.quorum.absent.voters", Names, "", Medium, Fixed,
            "The ids of voters that are gone for good. A voter with a new disk, or with edited " +
            "controller.quorum.voters, does not wait for them before it helps to elect a controller. Metadata that " +
            "only they have are lost, so set this for one start only.",
            new NodeIdsRule());

    public static readonly ConfigKey<string> TelemetryReceiver =
        Key<string>("barnabas.telemetry.otlp.endpoint", Text, "", Medium, Fixed,
            "Where the metrics that clients push (KIP-714) are sent, as the URL of a receiver of OTLP over HTTP: " +
            "http://host:4318. Empty: clients are asked for none.",
            new HttpAddressRule());

    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        MetricsListener,
        ReactorThreads,
        ConnectionInFlightMaxBytes,
        RequestsMemoryMaxBytes,
        IndexMemoryMaxBytes,
        RecoveryWaitMs,
        DiskHangTimeoutMs,
        DeathDetectionEnable,
        SilenceTimeoutMs,
        AbsentVoters,
        TelemetryReceiver,
    ];
}
