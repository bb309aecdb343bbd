using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Assembles the parts of a broker that handle transactions.</summary>
internal sealed class TransactionServices
{
    public TransactionServices(
        NodeServices node,
        SharedState shared,
        IControllerChannel controller,
        IMetadataSource source,
        ReplicaServices replicas,
        GroupCoordinator groups)
    {
        (NodeConfiguration configuration, TimeProvider time) = (node.Configuration, node.Seams.Time);
        ClusterView cluster = shared.Cluster;
        TimeSpan timeout = configuration.Network.RequestTimeout;
        ProducerIds = new ProducerIds(cluster, controller, node.Control);
        IMailbox mailbox = node.Coordinators[^1];
        Markers = new EndTxnMarkerAppender(replicas.Topics, replicas.Appender, groups, time, mailbox, timeout);
        TransactionMarkerChannel markerChannel = new(cluster, Markers, ChannelsFor("markers"), mailbox);
        Coordinator = new TransactionCoordinator(
            Options(source, configuration, node.Codecs),
            CoordinatorLogSetup.Make(InternalTopics.TransactionState, node, replicas),
            new CoordinatorTopics(cluster),
            new TransactionCluster(cluster, ProducerIds, markerChannel),
            node.Events,
            time,
            node.Coordinators,
            node.Seams.Scheduler.CreateBlockingMailbox("transaction-loader", threads: 1));
        Verifier = new TransactionVerifier(cluster, shared.Configs, Coordinator, ChannelsFor("transactions"), time);

        InterBrokerChannels ChannelsFor(string purpose) =>
            new(purpose, cluster, node.Peers, configuration.InterBrokerListenerName, timeout, mailbox);
    }

    public ProducerIds ProducerIds { get; }

    public EndTxnMarkerAppender Markers { get; }

    public TransactionCoordinator Coordinator { get; }

    public TransactionVerifier Verifier { get; }

    private static TransactionCoordinatorOptions Options(
        IMetadataSource source, NodeConfiguration configuration, CompressionCodecs codecs)
    {
        // The partition of an id depends on the number of partitions. So that of the existing topic counts; the setting
        // is only used to create it.
        TransactionSettings settings = configuration.Transactions;
        int partitions = source.PartitionCountOf(InternalTopics.TransactionState) ?? settings.TopicPartitionCount;
        return new TransactionCoordinatorOptions
        {
            StateTopicPartitions = partitions,
            TimeoutMax = settings.TimeoutMax,
            AllowsTwoPhaseCommit = settings.AllowsTwoPhaseCommit,
            IdExpiration = settings.IdExpiration,
            IdExpirationCheckInterval = settings.IdExpirationCheckInterval,
            CompletionTimeout = settings.CompletionTimeout,
            CommitTimeout = configuration.Network.RequestTimeout,
            LoadBufferBytesMax = settings.LoadBufferBytes,
            Codecs = codecs,
        };
    }
}
