using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Creates the parts that the request handlers use, except for the coordinators.</summary>
internal static class BrokerPartsSetup
{
    /// <summary>More than one, so that a partition on a slow device does not delay all others.</summary>
    private const int ColdReadThreads = 2;

    /// <summary>
    /// How many partitions are flushed concurrently for waiting producers; the file system can then write one journal
    /// commit for all of them.
    /// </summary>
    private const int FlusherThreads = 4;

    public static BrokerParts Make(
        NodeServices node,
        NodeStorage storage,
        MetadataQuorum quorum,
        ControllerChannel controller,
        DirectoryAssignments assignments)
    {
        (NodeConfiguration configuration, NodeSeams seams) = (node.Configuration, node.Seams);
        LogDirectories directories = storage.Directories;
        ClusterView cluster = new(
            directories.ClusterId,
            new BrokerId(configuration.NodeId),
            [.. Feature.SupportedByThisSoftware()]);
        LiveConfigs configs = new(configuration);
        LocalTopics topics = new();
        BrokerStandings brokers = new(cluster.Self) { LagMax = configuration.Replication.LagMax };
        ReplicationQuotas quotas = new();
        return new BrokerParts
        {
            Time = seams.Time,
            Cluster = cluster,
            Configs = configs,
            Topics = topics,
            Directories = directories,
            LogServices = storage.Services,
            Disk = seams.Disk,
            Entropy = seams.Entropy,
            Brokers = brokers,
            IsrChanges = new IsrChanges(controller, brokers, topics, node.Traffic.Replication, node.Control),
            Fetchers = new ReplicaFetchers(
                node.Peers,
                brokers,
                configuration.Replication,
                quotas.Follower,
                node.Traffic.Replication,
                configuration.InterBrokerListenerName,
                seams.Time,
                seams.Scheduler.CreateBlockingMailbox("log-repairs", threads: 1)),
            ReplicationQuotas = quotas,
            Moves = new ReplicaMoves(
                directories,
                assignments,
                quotas.BetweenDirectories,
                seams.Time,
                seams.Scheduler,
                quorum.Mailbox,
                node.Events),
            FetchSessions = new FetchSessionCache(configuration.Fetch.SessionsMax, seams.Entropy),
            FetchLimits = new FetchLimits
            {
                BytesMax = configuration.Fetch.ResponseBytesMax,
                PrefersSameRack = configuration.Replication.PrefersSameRack,
            },
            ColdReads = seams.Scheduler.CreateBlockingMailbox("cold-reads", ColdReadThreads),
            Flushes = new FlushBeforeAcknowledge(
                seams.Scheduler.CreateBlockingMailbox("flusher", FlusherThreads), node.Control),
            Cleaner = CleanerFor(node, storage, new TombstoneHold(topics, quorum, seams.Time, node.Events)),
            AutoCreation = new TopicAutoCreation(configs, controller, node.Control, node.Events),
            ProducerIds = new ProducerIds(cluster, controller, node.Control),
            Controller = controller,
            Watch = WatchFor(node, quorum),
            Quorum = quorum,
            Refused = node.Refused,
            Quotas = new ClientQuotas(QuotaSettings.From(configuration.Values)),
            Traffic = node.Traffic,
            Telemetry = node.Telemetry,
            Loggers = node.Loggers,
            Codecs = node.Codecs,
        };
    }

    private static BrokerWatch WatchFor(NodeServices node, MetadataQuorum quorum)
    {
        NodeConfiguration configuration = node.Configuration;
        // A node that is only a controller works without these keys, and their defaults say nothing about the brokers.
        bool isKnown = configuration.Roles.HasFlag(ProcessRoles.Broker)
            || configuration.Values.IsSet(NodeKeys.InterBrokerListenerName)
            || configuration.Values.IsSet(NodeKeys.SecurityInterBrokerProtocol);
        string? listener = isKnown ? configuration.InterBrokerListenerName : null;
        return new BrokerWatch(quorum, node.Peers, listener, () => quorum.CommittedImage, node.Control)
        {
            IsEnabled = configuration.Quorum.NoticesDeath,
        };
    }

    private static LogCleaner CleanerFor(NodeServices node, NodeStorage storage, TombstoneHold hold)
    {
        LogCleaner cleaner = new(
            storage.Directories, storage.Services, node.Seams.Time, node.Seams.Scheduler, new LogCleanerOptions())
        {
            ReplicatedTo = hold.ReplicatedTo,
        };
        cleaner.Compacted += hold.OnCompacted;
        cleaner.FoundUncleanable += node.Events.LogUncleanable;
        cleaner.Compacted += node.Events.LogCompacted;
        return cleaner;
    }
}
