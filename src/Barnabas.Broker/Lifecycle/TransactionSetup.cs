using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>Creates the parts that handle transactions.</summary>
internal static class TransactionSetup
{
    public static TransactionParts Make(NodeServices node, BrokerParts parts, GroupCoordinator groups)
    {
        NodeConfiguration configuration = node.Configuration;
        TimeSpan timeout = configuration.Network.RequestTimeout;
        EndTxnMarkerAppender appender = new(parts.Topics, parts.Appender, groups, parts.Time, node.Control, timeout);
        TransactionMarkerChannel markers = new(parts.Cluster, appender, ChannelsFor("markers"), node.Control);
        TransactionCoordinator coordinator = new(
            Options(parts.Cluster.Image, configuration, node.Codecs),
            new CoordinatorLog(InternalTopics.TransactionState, parts.Topics, parts.Appender),
            new CoordinatorTopics(parts.Cluster),
            new TransactionCluster(parts.Cluster, parts.ProducerIds, markers),
            node.Events,
            parts.Time,
            node.Control,
            node.Seams.Scheduler.CreateBlockingMailbox("transaction-loader", threads: 1));
        TransactionVerifier verifier =
            new(parts.Cluster, parts.Configs, coordinator, ChannelsFor("transactions"), parts.Time);
        return new TransactionParts(coordinator, verifier, appender);

        InterBrokerChannels ChannelsFor(string purpose) =>
            new(purpose, parts.Cluster, node.Peers, configuration.InterBrokerListenerName, timeout, node.Control);
    }

    private static TransactionCoordinatorOptions Options(
        MetadataImage image, NodeConfiguration configuration, CompressionCodecs codecs)
    {
        // The partition of an id depends on the number of partitions. So that of the existing topic counts; the setting
        // is only used to create it.
        TransactionSettings settings = configuration.Transactions;
        int partitions = image.Topics.TryGet(InternalTopics.TransactionState, out TopicImage? topic)
            ? topic.PartitionLimit
            : settings.TopicPartitionCount;
        return new TransactionCoordinatorOptions
        {
            StateTopicPartitions = partitions,
            TimeoutMax = settings.TimeoutMax,
            AllowsTwoPhaseCommit = settings.AllowsTwoPhaseCommit,
            IdExpiration = settings.IdExpiration,
            IdExpirationCheckInterval = settings.IdExpirationCheckInterval,
            CompletionPatience = settings.CompletionPatience,
            CommitTimeout = configuration.Network.RequestTimeout,
            LoadBufferBytesMax = settings.LoadBufferBytes,
            Codecs = codecs,
        };
    }
}
