using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Creates the group coordinator.</summary>
internal static class GroupSetup
{
    /// <summary>
    /// As many partitions are loaded at the same time as there are reactors, which is how many processors the node
    /// uses; but each takes a buffer of 5 MiB by default.
    /// </summary>
    private const int LoadersMax = 4;

    public static GroupCoordinator Make(
        NodeServices node,
        SharedState shared,
        IMetadataSource source,
        ReplicaServices replicas,
        IShareStatePersister shares)
    {
        // The partition of a group depends on the number of partitions. So that of the existing topic counts; the
        // setting is only used to create it.
        GroupSettings settings = node.Configuration.Groups;
        int partitions = source.PartitionCountOf(InternalTopics.ConsumerOffsets) ?? settings.OffsetsTopicPartitionCount;
        int loaders = Math.Min(node.Seams.Network.Reactors.Count, LoadersMax);
        GroupSupport support = new(shared.Cluster, settings);
        GroupCoordinator coordinator = new(
            Options(settings, partitions, node.Codecs) with
            {
                Offers = kind => kind == GroupKind.Share ? support.HasShareGroups : support.HasStreamsGroups,
                ConsumerConfig = Cached(shared, ConsumerConfig),
                StreamsConfig = Cached(shared, StreamsGroupSetup.Config),
                StreamsGroupMaxSize = StreamsKeys.MaxSize.In(node.Configuration.Values),
                ShareConfig = Cached(shared, ShareConfig),
                ShareGroupMaxSize = ShareKeys.MaxSize.In(node.Configuration.Values),
                ShareInitializeRetryMs = ShareKeys.InitializeRetryIntervalMs.In(node.Configuration.Values),
                ParallelLoads = loaders,
                Rebalanced = node.RecentEvents.AddRebalance,
                StoresTopicIds = !node.Configuration.IsZooKeeperMode,
                MustStay = () => replicas.Unwritable.MustStay(),
                MayMissDeletions = () => replicas.Unwritable.MayMissChanges || replicas.Pending.IsUnknown,
                PendingDeletions = replicas.Pending.Deletions,
                StartedAtMs = node.StartedAtMs,
                LogEndsAtStart = replicas.Topics.Partitions()
                    .Where(static own => own.IsOnline && own.Id.Topic == InternalTopics.ConsumerOffsets)
                    .DistinctBy(static own => own.Id.Partition)
                    .ToDictionary(static own => own.Id.Partition, static own => own.Log.LogEndOffset.Value),
            },
            CoordinatorLogSetup.Make(InternalTopics.ConsumerOffsets, node, replicas),
            new CoordinatorTopics(shared.Cluster),
            shares,
            node.Events,
            node.Seams.Time,
            node.Seams.Entropy,
            node.Coordinators,
            node.Seams.Scheduler.CreateBlockingMailbox("group-loader", loaders),
            // Two, so that one long assignment does not delay those of all other groups.
            node.Seams.Scheduler.CreateBlockingMailbox("group-assignor", threads: 2));
        node.Reasons.AddAsync((query, done) => Report(coordinator, query.Group, done));
        return coordinator;
    }

    private static void Report(GroupCoordinator coordinator, string? group, Action<IEnumerable<NodeReason>> done)
    {
        if (group is null)
        {
            done([]);
            return;
        }

        coordinator.FindPendingOffsets(group, pending => done(pending.Select(offset =>
            new NodeReason(GroupReasonCodes.OffsetsPending, "an open transaction contains its offset")
            {
                Group = group,
                Topic = offset.Partition.Topic,
                Partition = offset.Partition.Partition,
                Count = offset.ProducerId,
            })));
    }

    private static Func<string, T> Cached<T>(
        SharedState shared, Func<IReadOnlyDictionary<string, string>, ConfigValues, T> read) =>
        new GroupConfigCache<T>(shared.Cluster, shared.Configs, read).Of;

    private static EpochGroupConfig ConsumerConfig(IReadOnlyDictionary<string, string> own, ConfigValues broker) =>
        new()
        {
            SessionTimeoutMs = GroupConfigs.ValueOf(ConsumerGroupKeys.SessionTimeoutMs, own, broker),
            HeartbeatIntervalMs = GroupConfigs.ValueOf(ConsumerGroupKeys.HeartbeatIntervalMs, own, broker),
            AssignmentIntervalMs = GroupConfigs.ValueOf(ConsumerGroupKeys.AssignmentIntervalMs, own, broker),
            OffloadsAssignor = GroupConfigs.ValueOf(ConsumerGroupKeys.AssignorOffloadEnable, own, broker),
        };

    private static EpochGroupConfig ShareConfig(IReadOnlyDictionary<string, string> own, ConfigValues broker) => new()
    {
        SessionTimeoutMs = GroupConfigs.ValueOf(GroupResourceKeys.ShareSessionTimeoutMs, own, broker),
        HeartbeatIntervalMs = GroupConfigs.ValueOf(GroupResourceKeys.ShareHeartbeatIntervalMs, own, broker),
        AssignmentIntervalMs = GroupConfigs.ValueOf(GroupResourceKeys.ShareAssignmentIntervalMs, own, broker),
        OffloadsAssignor = GroupConfigs.ValueOf(GroupResourceKeys.ShareAssignorOffloadEnable, own, broker),
    };

    /// <param name="partitions">
    /// The number of partitions of <c>__consumer_offsets</c>, which determines the partition of each group.
    /// </param>
    private static GroupCoordinatorOptions Options(
        GroupSettings settings, int partitions, CompressionCodecs codecs) => new()
        {
            OffsetsTopicPartitions = partitions,
            MinSessionTimeoutMs = (int)settings.SessionTimeoutMin.TotalMilliseconds,
            MaxSessionTimeoutMs = (int)settings.SessionTimeoutMax.TotalMilliseconds,
            InitialRebalanceDelayMs = (int)settings.InitialRebalanceDelay.TotalMilliseconds,
            GroupMaxSize = settings.GroupSizeMax,
            OffsetMetadataBytesMax = settings.OffsetMetadataBytesMax,
            OffsetsRetention = settings.OffsetsRetention,
            OffsetsRetentionCheckInterval = settings.OffsetsRetentionCheckInterval,
            OffsetsCommitTimeout = settings.CommitTimeout,
            OffsetsLoadBufferBytesMax = settings.LoadBufferBytes,
            ConsumerGroupMaxSize = settings.ConsumerGroupSizeMax,
            ConsumerAssignors = settings.ConsumerAssignors,
            MigrationPolicy = Enum.Parse<MigrationPolicy>(settings.MigrationPolicy, ignoreCase: true),
            PatternRefreshInterval = settings.PatternRefreshInterval,
            Codecs = codecs,
        };
}
