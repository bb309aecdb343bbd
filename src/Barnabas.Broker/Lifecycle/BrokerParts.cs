using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>The dependencies of the request handlers, created when the node opens.</summary>
internal sealed record BrokerParts
{
    public required TimeProvider Time { get; init; }

    public required ClusterView Cluster { get; init; }

    public required LiveConfigs Configs { get; init; }

    public required LocalTopics Topics { get; init; }

    public required LogDirectories Directories { get; init; }

    /// <summary>Shared by all logs.</summary>
    public required LogServices LogServices { get; init; }

    public required IDisk Disk { get; init; }

    public required IEntropy Entropy { get; init; }

    public required BrokerStandings Brokers { get; init; }

    public required IsrChanges IsrChanges { get; init; }

    public required ReplicaFetchers Fetchers { get; init; }

    public required ReplicationQuotas ReplicationQuotas { get; init; }

    public required ReplicaMoves Moves { get; init; }

    public required FetchSessionCache FetchSessions { get; init; }

    public required FetchLimits FetchLimits { get; init; }

    /// <summary>A blocking mailbox for reads that may have to wait for the device.</summary>
    public required IMailbox ColdReads { get; init; }

    public required FlushBeforeAcknowledge Flushes { get; init; }

    public LogAppender Appender => field ??= new LogAppender(Flushes, Time);

    public required LogCleaner Cleaner { get; init; }

    public required TopicAutoCreation AutoCreation { get; init; }

    public required ProducerIds ProducerIds { get; init; }

    /// <summary>
    /// Created when the node joins the cluster, with the number of partitions that <c>__consumer_offsets</c> has then;
    /// null before. Set on the mailbox that applies metadata.
    /// </summary>
    public GroupCoordinator? Groups { get; set; }

    /// <summary>Created when the node joins the cluster, like <see cref="Groups"/>.</summary>
    public TransactionParts? Transactions { get; set; }

    public required IControllerChannel Controller { get; init; }

    public required MetadataQuorum Quorum { get; init; }

    public required BrokerWatch Watch { get; init; }

    public required RefusedPeers Refused { get; init; }

    public required ClientQuotas Quotas { get; init; }

    /// <summary>Null if no metrics of clients are wanted.</summary>
    public ITelemetryReceiver? Telemetry { get; init; }

    /// <summary>See <see cref="BrokerNode.Loggers"/>.</summary>
    public IBrokerLoggers? Loggers { get; init; }

    public required CompressionCodecs Codecs { get; init; }

    public required TrafficCounters Traffic { get; init; }
}
