using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Tiered storage of a broker (KIP-405). In each round it tells every tiered log how far it is in remote storage, and
/// lets the leaders upload and expire.
/// </summary>
public sealed class TieredStorage
{
    private const int CheckerThreads = 4;

    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RoundMin = TimeSpan.FromMilliseconds(50);

    private readonly TieringContext _context;
    private readonly LocalTopics _topics;
    private readonly TieringChannels _channels;
    private readonly RemoteMetadataTopic _metadata;
    private readonly RemoteWorkers _copiers;
    private readonly RemoteWorkers _deleters;
    private readonly RemoteWorkers _followers;
    private readonly RemoteWorkers _checkers;
    private readonly StoreGuard _guard;
    private readonly DiscardedLogs _discarded;
    private readonly ActionTimer _timer;
    private readonly Dictionary<Partition, Leader> _leaders = [];
    private Dictionary<Partition, CopyVerifier> _verifiers = [];
    private volatile RemoteLogFigures[] _figures = [];
    private volatile bool _isStopped;

    internal TieredStorage(TieringContext context, LocalTopics topics, PeerNetwork peers, IMetadataSource source)
    {
        (_context, _topics) = (context, topics);
        _channels = new(context.Cluster, peers, context.Configs.Node.InterBrokerListenerName);
        _metadata = new(context, _channels, source.Controller);
        _copiers = context.CreateWorkers("remote-copy", TieringKeys.CopierThreads);
        _deleters = context.CreateWorkers("remote-delete", TieringKeys.ExpirationThreads);
        _followers = context.CreateWorkers("remote-follow", TieringKeys.FollowerThreads);
        _checkers = new("remote-verify", context.Seams.Scheduler, context.Mailbox, static () => CheckerThreads);
        _guard = new(context, _metadata, _checkers);
        _discarded = new(context, _metadata, _deleters, topics);
        _timer = new(Run);
        Watch = new(context, Figures);
        Reads = new(context, _metadata);
        Backup = context.Value(BackupKeys.Name).Length > 0 ? new(context, topics, _metadata, source) : null;
    }

    public ISegmentStore Store => _context.Store;

    public RemoteCounters Counters => _context.Counters;

    public int WaitingReads => Reads.Workers.Waiting;

    /// <summary>The reads that are queued or running.</summary>
    public int UnfinishedReads => Reads.Unfinished;

    /// <summary>How long the quotas had held work back whenever it asked, in microseconds.</summary>
    public (Histogram Copies, Histogram Fetches) Throttling =>
        (_context.CopyQuota.Throttling, _context.FetchQuota.Throttling);

    /// <summary>The shares of the threads that are idle, from 0 to 1.</summary>
    public (double Readers, double Copiers) IdleShares => (Reads.Workers.IdleShare, _copiers.IdleShare);

    internal RemoteReads Reads { get; }

    internal StoreWatch Watch { get; }

    internal ClusterBackup? Backup { get; }

    /// <summary>The tiered partitions that this broker leads, as of the last round. From any thread.</summary>
    public IReadOnlyList<RemoteLogFigures> Figures() => _figures;

    internal void Start()
    {
        _context.Mailbox.Post(new ActionItem(Run));
        Watch.Start();
    }

    /// <summary>Cancels the calls to the store.</summary>
    internal void Stop()
    {
        _isStopped = true;
        Watch.Stop();
        Backup?.Stop();
        Array.ForEach([_copiers, _deleters, _followers, _checkers, Reads.Workers], static workers => workers.Stop());
        Store.Dispose();
    }

    /// <inheritdoc cref="FollowerBootstrap.SkipsUploaded"/>
    internal bool SkipsUploaded(LogRepair repair) =>
        FollowerBootstrap.SkipsUploaded(_context, repair.Followed.Partition.Log);

    /// <summary>See <see cref="FollowerBootstrap"/>. From any thread.</summary>
    internal void Bootstrap(LogRepair repair, Action<ErrorCode> done) => _context.Mailbox.Post(new ActionItem(() =>
    {
        PeerChannel leader = _channels.To(repair.Followed.Partition.Leadership.Leader, "follower");
        new FollowerBootstrap(_context, _metadata, _followers, leader, repair, done).Start();
    }));

    private void Run()
    {
        if (_isStopped)
        {
            return;
        }

        _context.CopyQuota.BytesPerSecond = _context.Value(TieringKeys.CopyBytesPerSecond);
        _context.FetchQuota.BytesPerSecond = _context.Value(TieringKeys.FetchBytesPerSecond);
        Partition[] tiered =
        [
            .. _topics.Partitions()
                .Where(
                    static partition => partition is { IsOnline: true, HasFailed: false, Log.Config.Tiering: not null })
        ];
        _metadata.Poll(isNeeded: (tiered.Length > 0 || Backup is not null) && !_context.Cluster.IsStarting);
        _guard.Run();
        _verifiers = tiered.ToDictionary(
            static partition => partition,
            partition => _verifiers.GetValueOrDefault(partition) ?? new(_context, _checkers, partition.Id));
        Array.ForEach(tiered, Update);
        // In changing order, so that all get a share of the quota.
        foreach (Leader leader in _leaders.Values.OrderBy(_ => _context.Seams.Entropy.NextUInt64()).ToList())
        {
            leader.Copier.Run();
            leader.Expiry.Run();
            leader.Hidden.Run();
            if (!leader.Leadership.IsCurrent)
            {
                _leaders.Remove(leader.Leadership.Partition);
            }
        }

        _discarded.Run();
        Backup?.Run();
        Watch.Doubt = FindDoubt();
        Watch.Findings =
        [
            .. _leaders.Values.Select(static leader => leader.Hidden.Reason).Concat(_discarded.Leftovers)
                .OfType<NodeReason>()
        ];
        _figures = [.. _leaders.Values.Select(FiguresOf)];
        Counters.Keep(topic => _topics.TryFind(topic, out _));
        _context.Mailbox.Arm(_timer, new(Math.Clamp(_context.TaskInterval.Ticks, RoundMin.Ticks, RoundMax.Ticks)));
    }

    private void Update(Partition partition)
    {
        TieredLeadership leadership = new(partition, partition.Leadership.Epoch, _metadata);
        PartitionLog log = partition.Log;
        RemoteLineage? lineage = leadership.Segments is { } segments ? RemoteLineage.Of(segments, log) : null;
        log.Local.SetCopied(lineage?.CopiedFrom(log.Local.Start));
        // A follower waits for its leader, which may have the missing records and upload them.
        log.Local.SetNothingStoredBelow(log.HasGap && leadership.IsCurrent && lineage is not null
            ? new RemoteRetention(lineage, log.LogStartOffset, LocalStart: log.GapEnd, LocalBytes: 0).FindFirstStored()
            : Offset.Zero);
        if (_discarded.MayDelete(leadership.Id))
        {
            log.Local.SetVerified(null);
            _verifiers.Remove(partition);
        }
        else if (lineage is not null)
        {
            CopyVerifier verifier = _verifiers[partition];
            verifier.Run(log, lineage, () => _verifiers.GetValueOrDefault(partition) == verifier);
        }

        if (log.Local.HasRemotePrefix && lineage?.FindEarlierEpochs(log.LogStartOffset) is [_, ..] earlier)
        {
            log.Local.PrependEpochs(earlier, lineage.Epochs);
        }

        if (log.HasGap && log.GapEnd <= log.Local.VerifiedEnd)
        {
            // At once, so that consumers get the missing records from remote storage.
            log.DeleteOldSegments(_context.NowMs);
        }

        if (leadership.IsCurrent && !_leaders.ContainsKey(partition))
        {
            _leaders[partition] = new(
                leadership,
                new SegmentCopier(_context, _metadata, _guard, _copiers, leadership),
                new RemoteExpiry(_context, new(_context, _metadata, _deleters, partition.Id), leadership),
                new HiddenRecords(_context, _checkers, leadership));
        }
    }

    private StoreWatch.Cause? FindDoubt() =>
        _guard.Problem is { } problem ? new("unconfirmed", problem, Topic: null, TimeSpan.Zero)
        : _verifiers.FirstOrDefault(static pair => pair.Value.Problem is not null) is ({ } partition, var verifier)
            ? new("missing segments", $"{partition.Id}: {verifier.Problem}", partition.Id.Topic, StoreWatch.Interval)
        : _leaders.FirstOrDefault(static pair => pair.Value.Hidden.Hole is not null) is ({ } led, var leader)
            ? new("missing segments", $"{led.Id}: {leader.Hidden.Hole}", led.Id.Topic, StoreWatch.Interval)
        : _verifiers.FirstOrDefault(static pair => pair.Value.MissingUpload is not null) is ({ } kept, var waiting)
            ? new("missing uploads", $"{kept.Id}: {waiting.MissingUpload}", kept.Id.Topic, StoreWatch.Interval)
        : null;

    private RemoteLogFigures FiguresOf(Leader leader)
    {
        (Partition partition, RemoteSegments? segments) = (leader.Leadership.Partition, leader.Leadership.Segments);
        (int count, long bytes) = leader.Leadership.MayCopy ? partition.Log.Local.CopyLag : default;
        return new(
            partition.Id,
            segments?.Count ?? 0,
            segments?.Bytes ?? 0,
            count,
            bytes,
            leader.Expiry.Lag.Segments,
            leader.Expiry.Lag.Bytes,
            _metadata.ProblemOf(leader.Leadership.Id) ?? _guard.Problem ?? leader.Copier.Problem
                ?? leader.Expiry.Problem)
        {
            RetentionPercent = Percent(leader.Expiry.TotalBytes, partition.Log.Config.RetentionBytes),
            LocalRetentionPercent =
                Percent(partition.Log.SizeInBytes, partition.Log.Config.Tiering?.LocalRetentionBytes ?? 0),
            RetentionTime = leader.Expiry.DecisionTime,
        };

        static long Percent(long size, long limit) => limit > 0 ? 100 * size / limit : 0;
    }

    private sealed record Leader(
        TieredLeadership Leadership, SegmentCopier Copier, RemoteExpiry Expiry, HiddenRecords Hidden);
}
