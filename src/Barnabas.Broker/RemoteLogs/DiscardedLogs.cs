using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Deletes the remote segments of topics that were deleted, or whose remote storage was turned off. A topic counts as
/// deleted only if this process has known it: an unknown one may be newer than its metadata. On the tiering mailbox.
/// </summary>
internal sealed class DiscardedLogs(
    TieringContext context, RemoteMetadataTopic metadata, RemoteWorkers workers, LocalTopics topics)
{
    private const int MarkersPerRound = 200;

    /// <summary>After this time the leader of the metadata helps the last leader, which may be down.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>A record that starts a deletion may be written and read back this late.</summary>
    private static readonly TimeSpan RecordDelayMax = TimeSpan.FromSeconds(30);

    private Dictionary<TopicIdPartition, Watch> _watched = [];

    /// <summary>
    /// Names segments that nobody deletes, because this process has not seen the key that allows it. Without the key,
    /// the controllers may just have lost the topic's configuration.
    /// </summary>
    public IEnumerable<NodeReason> Leftovers { get; private set; } = [];

    /// <summary>
    /// True while segments that are still listed may be about to be deleted. If remote storage is on again by now, they
    /// must not count as copies. A record that another broker may have written can still be committed until a later one
    /// is read. This covers a leader that writes <see cref="DiscardMarkers"/> late, or that runs Apache Kafka and
    /// writes none.
    /// </summary>
    public bool MayDelete(TopicIdPartition id) =>
        _watched.GetValueOrDefault(id) is { TurnedOff: { } last } watch
        && (context.Now - last.Time < RecordDelayMax
            || (watch.HasFollowed && metadata.PositionOf(id) <= last.Position));

    public void Run()
    {
        MetadataImage image = context.Cluster.Image;
        Dictionary<TopicIdPartition, Watch> watched = [];
        Dictionary<string, NodeReason> leftovers = [];
        foreach (RemoteSegments log in metadata.Logs.OrderBy(static log => log.Partition))
        {
            Watch watch = watched[log.Partition] =
                _watched.GetValueOrDefault(log.Partition) ?? new() { SeenAt = context.Now };
            log.Trim();
            if (FindDiscarded(image, log, watch) is { } discarded)
            {
                watch.Deleter ??= new(context, metadata, workers, new(log.Topic, log.Partition.Partition));
                watch.Deleter.Run(log, discarded);
            }

            watch.UnusedSince = IsUnused(image, log, watch) ? watch.UnusedSince ?? context.Now : null;
            if (context.Now - watch.UnusedSince is { } age && age > Patience && !leftovers.ContainsKey(log.Topic))
            {
                leftovers[log.Topic] = LeftoverOf(log, age);
            }
        }

        (_watched, Leftovers) = (watched, leftovers.Values);
    }

    private static NodeReason LeftoverOf(RemoteSegments log, TimeSpan age) =>
        new(ReasonCodes.RemoteStoreFailing, "keeping unused segments")
        {
            Detail = $"{log.Topic}-{log.Partition.Partition} has segments in the store, although its remote storage is "
                + $"off. To delete them, set {TopicKeys.RemoteDeleteOnDisable.Name}=true on the topic",
            OtherTopic = log.Topic,
            AgeMs = (long)age.TotalMilliseconds,
        };

    private bool IsUnused(MetadataImage image, RemoteSegments log, Watch watch) =>
        !watch.IsDeletionWanted && image.FindPartition(log.Partition)?.Leader == context.Cluster.Self
        && !TieredTopics.Contains(image, log.Topic) && log.Finished.Concat(log.Unfinished).Any()
        && FindReplica(log) is not null;

    private IEnumerable<RemoteSegment>? FindDiscarded(MetadataImage image, RemoteSegments log, Watch watch)
    {
        if (image.FindPartition(log.Partition) is { } state)
        {
            (watch.Leader, watch.SeenAt) = (state.Leader, context.Now);
            watch.IsDeletionWanted = !TieredTopics.Contains(image, log.Topic)
                && (watch.IsDeletionWanted || DeletesOnDisable(image, log.Topic));
            if (!watch.IsDeletionWanted || FindReplica(log) is not { } local)
            {
                watch.Marked.Clear();
                return null;
            }

            watch.TurnedOff = (context.Now, metadata.PositionOf(log.Partition));
            watch.HasFollowed |= state.Leader != context.Cluster.Self;
            return state.Leader == context.Cluster.Self && local.Log.Config.Tiering is null
                ? FindMarked(log, watch, state.LeaderEpoch, local.Log.LogStartOffset)
                : null;
        }

        bool isMine = watch.Leader == context.Cluster.Self
            || (context.Now - watch.SeenAt > Patience && metadata.IsLedHere(log.Partition));
        return !isMine ? null
            : watch.Leader is null
                ? log.Unfinished.Where(static segment => segment.State == RemoteSegmentState.DeleteStarted)
            : log.Finished.Concat(log.Unfinished);
    }

    /// <summary>The segments that may be deleted now. Marks the others for a later round.</summary>
    private IEnumerable<RemoteSegment> FindMarked(RemoteSegments log, Watch watch, LeaderEpoch epoch, Offset logStart)
    {
        IEnumerable<RemoteSegment> all =
            log.Finished.Concat(log.Unfinished).Where(segment => segment.LastEpoch <= epoch);
        RemoteRetry retry = watch.Marking ??=
            new(context, "delete segments of", new(log.Topic, log.Partition.Partition), RemoteCount.RemoteDeleteErrors);
        if (retry.MayBegin && context.StoreStatus is StoreStatus.Confirmed or StoreStatus.Incomplete
            && all.Where(LacksMarker).Take(MarkersPerRound).ToArray() is [_, ..] round)
        {
            int written = 0;
            retry.Begin();
            workers.Run(
                () =>
                {
                    for (; written < round.Length; written++)
                    {
                        DiscardMarkers.Write(context, log.Locate(round[written]));
                    }
                },
                problem =>
                {
                    watch.Marked.UnionWith(round.Take(written).Select(static segment => segment.Id));
                    retry.End(problem);
                });
        }

        return all.Where(segment => !LacksMarker(segment));

        bool LacksMarker(RemoteSegment segment) => segment.End > logStart
            && segment.State != RemoteSegmentState.DeleteStarted && !watch.Marked.Contains(segment.Id);
    }

    private static bool DeletesOnDisable(MetadataImage image, string topic) => TieredTopics.IsOn(
        image.ConfigsOf(ConfigResource.Topic(topic)).GetValueOrDefault(TopicKeys.RemoteDeleteOnDisable.Name));

    private Partition? FindReplica(RemoteSegments log) =>
        topics.Find(new(log.Topic, log.Partition.Partition)) is { IsOnline: true } local
        && local.TopicId == log.Partition.TopicId
        && local.IsConfirmed(context.Now)
            ? local
            : null;

    private sealed class Watch
    {
        /// <summary>Null if the topic was never known.</summary>
        public BrokerId? Leader { get; set; }

        public MonotonicTime SeenAt { get; set; }

        /// <summary>Remote storage is off, and has had the key that deletes its segments since.</summary>
        public bool IsDeletionWanted { get; set; }

        /// <summary>When remote storage was last found to be off, and how far the metadata were read.</summary>
        public (MonotonicTime Time, long? Position)? TurnedOff { get; set; }

        /// <summary>Since when this broker leads it with remote storage off, and may not delete its segments.</summary>
        public MonotonicTime? UnusedSince { get; set; }

        /// <summary>True if another broker has led while remote storage was off.</summary>
        public bool HasFollowed { get; set; }

        /// <summary>The segments whose markers were written.</summary>
        public HashSet<Uuid> Marked { get; } = [];

        public RemoteRetry? Marking { get; set; }

        public SegmentDeleter? Deleter { get; set; }
    }
}
