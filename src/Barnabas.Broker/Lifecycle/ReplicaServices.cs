using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Assembles what keeps the replicas of a node, and the applier that drives it. It exists before the broker does,
/// because configurations apply from the first image on, and stays empty on a node that is only a controller.
/// </summary>
internal sealed class ReplicaServices
{
    /// <summary>
    /// How many partitions are flushed concurrently for waiting producers; the file system can then write one journal
    /// commit for all of them.
    /// </summary>
    private const int FlusherThreads = 4;

    private const int RecoveryThreadsMax = 64;

    /// <param name="orders">With ZooKeeper, the states that control requests have given.</param>
    public ReplicaServices(
        NodeServices node,
        NodeStorage storage,
        SharedState shared,
        IMetadataSource source,
        IOrderedStates? orders = null)
    {
        (NodeConfiguration configuration, NodeSeams seams) = (node.Configuration, node.Seams);
        Directories = storage.Directories;
        Brokers = new BrokerStandings(node.Self)
        {
            LagMax = configuration.Replication.LagMax,
            Time = node.Seams.Time,
            EpochsMayFall = configuration.ZooKeeper is { IsMigrationEnabled: true },
        };
        Assignments = new DirectoryAssignments(source.Controller, source.Mailbox, node.Self)
        {
            IsEnabled = !configuration.IsZooKeeperMode,
        };
        TopicIds = new TopicIdSyncs(seams.Scheduler, Directories);
        Tiering = TieringSetup.Make(node, shared, source, Topics);
        Brokers.RemoteReads = Tiering?.Reads;
        ReplicaFetchers fetchers = FetchersOf(node);
        Moves = new ReplicaMoves(
            Directories,
            Assignments,
            Quotas.BetweenDirectories,
            seams.Time,
            seams.Scheduler,
            source.Mailbox,
            node.Events);
        FetchSessions = new FetchSessionCache(configuration.Fetch.SessionsMax, seams.Entropy);
        IMailbox flusher = seams.Scheduler.CreateBlockingMailbox("flusher", FlusherThreads);
        FlushBeforeAcknowledge flushes = new(flusher, node.Control);
        Appender = new LogAppender(flushes, seams.Time);
        Cleaner = CleanerFor(node, storage, new TombstoneHold(Topics, source, seams.Time, node.Events));
        Coordinators = new CoordinatorLeaderships(Topics);
        Configs = new ConfigApplier(
            shared.Configs, Cleaner, fetchers, storage.Services, Quotas, Directories, node.Events);
        ImageReplicaMetadata metadata = new(Brokers, shared.Configs, node.Incarnation, orders);
        CompletenessMarks marks = new(seams.Disk, seams.Scheduler, Directories, Topics);
        ReplicaFolders folders = new(metadata, Directories);
        UnreadableLogs unreadable = new(Directories, folders, Topics);
        Reports = new ReplicaLogReports(marks, unreadable, metadata, Directories, folders);
        (StartupRecovery startup, Recovery) = RecoveryOf(node, metadata, folders, flusher, source.Mailbox);
        ReplicaLogs logs =
            new(metadata, Directories, folders, Assignments, Moves, Brokers, Reports, node.Events, seams.Time);
        Local = new LocalReplicas(
            metadata, Topics, logs, startup, fetchers, Moves, flushes, Coordinators, seams.Time, source.Mailbox);
        Moves.Moved = Local.OnMoved;
        Peers = new ReplicaPeers(shared.Cluster, node.Peers, configuration.InterBrokerListenerName, source.Mailbox);
        Candidates = new OfflineCandidates(metadata, logs, new LogComparisons(Peers.Fetch), seams.Time);
        OfflineLeaders = new(metadata, Local, logs, Candidates, Assignments, Coordinators, node.Events, source.Mailbox);
        Applier = new MetadataApplier(shared.Cluster, metadata, Local, Recovery, Topics, Configs, Coordinators)
        {
            Marks = marks,
            Shutoff = new(source, Topics, Local, seams.Time),
            Unfenced = fetchers.Resume,
            AssignDirectories = image => Assignments.AddAll(image, Topics, Directories),
        };
        Unwritable = new UnwritableDirectories(Directories, storage.Metadata, node.Events);
        Unwritable.Changed += () => SetStalled(shared.Cluster, Unwritable.IsStalled);
        Brokers.IsYielding = Unwritable.Contains;
        Pending = new PendingMetadata(source, node.Self);
        (Brokers.PendingChangeOf, storage.Services.AwaitsConfigs) = (Pending.ChangeOf, Pending.MayChangeConfigs);
        Yielding = new YieldingReplicas(Unwritable, Topics, fetchers, node.Self, source.Mailbox);
    }

    public LogDirectories Directories { get; }

    public LocalTopics Topics { get; } = new();

    public BrokerStandings Brokers { get; }

    public ReplicationQuotas Quotas { get; } = new();

    public DirectoryAssignments Assignments { get; }

    public ReplicaLogReports Reports { get; }

    public ReplicaMoves Moves { get; }

    public FetchSessionCache FetchSessions { get; }

    public LogAppender Appender { get; }

    public TopicIdSyncs TopicIds { get; }

    public LogCleaner Cleaner { get; }

    /// <summary>Null without tiered storage.</summary>
    public TieredStorage? Tiering { get; }

    public CoordinatorLeaderships Coordinators { get; }

    public ConfigApplier Configs { get; }

    public BackgroundRecovery Recovery { get; }

    public LocalReplicas Local { get; }

    public ReplicaPeers Peers { get; }

    public OfflineCandidates Candidates { get; }

    public OfflineLeaders OfflineLeaders { get; }

    public MetadataApplier Applier { get; }

    public UnwritableDirectories Unwritable { get; }

    public PendingMetadata Pending { get; }

    public YieldingReplicas Yielding { get; }

    private void SetStalled(ClusterView cluster, bool isStalled)
    {
        if (isStalled != Brokers.IsStalled)
        {
            cluster.IsStalled = Brokers.IsStalled = isStalled;
            foreach (Partition partition in Topics.Partitions())
            {
                partition.NotifyWaiters();
            }
        }
    }

    private ReplicaFetchers FetchersOf(NodeServices node) => new(
        node.Peers,
        Brokers,
        node.Configuration.Replication,
        Quotas.Follower,
        node.Traffic.Replication,
        node.Configuration.InterBrokerListenerName,
        node.Seams.Time,
        node.Reasons,
        FetcherMailboxes.Create(node.Seams.Scheduler, TopicIds) with { Tiering = Tiering });

    /// <param name="flusher">Has nothing to do while the logs are opened, so its threads help.</param>
    private (StartupRecovery, BackgroundRecovery) RecoveryOf(
        NodeServices node, IReplicaMetadata metadata, ReplicaFolders folders, IMailbox flusher, IMailbox mailbox)
    {
        (LogUpkeepSettings upkeep, NodeSeams seams) = (node.Configuration.LogUpkeep, node.Seams);
        int threads = (int)Math.Clamp(
            (long)upkeep.RecoveryThreadsPerDirectory * Directories.All.Count, 1, RecoveryThreadsMax);
        int helpers = threads - 1;
        SharedWork shared = new(
            helpers <= FlusherThreads ? flusher : seams.Scheduler.CreateBlockingMailbox("recovery", helpers), threads);
        BackgroundRecovery background =
            new(metadata, Reports, seams.Scheduler, threads, mailbox, node.Events, seams.Time);
        return (new(metadata, Directories, folders, shared, background, upkeep.RecoveryWait, seams.Time), background);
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
