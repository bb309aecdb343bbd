using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>Schedules the backup of the metadata and of the partitions led here. On the tiering mailbox.</summary>
internal sealed class ClusterBackup
{
    private const int Threads = 4;

    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RereadInterval = TimeSpan.FromSeconds(5);

    /// <summary>Retention causes at most one save of a partition in this time.</summary>
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromSeconds(5);

    private readonly TieringContext _context;
    private readonly LocalTopics _topics;
    private readonly RemoteMetadataTopic _remote;
    private readonly ConfirmedTime _confirmed;
    private readonly BackupFolder _folder;
    private readonly MetadataBackup _metadata;
    private readonly RemoteWorkers _metadataWorker;
    private readonly RemoteWorkers _logWorkers;
    private readonly TimeSpan _lagMax;
    private readonly Job _metadataJob;

    /// <summary>Only watched: the backup of the next broker.</summary>
    private readonly Job _peerJob;
    private readonly Dictionary<TopicIdPartition, Led> _led = [];

    /// <summary>Null until the backup is known to belong to this cluster.</summary>
    private MetadataImage? _saved;
    private MonotonicTime _rereadDue;
    private volatile NodeReason? _delay;

    public ClusterBackup(TieringContext context, LocalTopics topics, RemoteMetadataTopic remote, IMetadataSource source)
    {
        (_context, _topics, _remote, _confirmed) = (context, topics, remote, new(context, source));
        StoreSettings store = new(context.Settings.StoreClass, context.Settings.StoreOptions);
        _folder = new(context.Store.Objects, store, context.Value(BackupKeys.Name));
        _metadata = new(context, _folder);
        _metadataWorker = new("backup-metadata", context.Seams.Scheduler, context.Mailbox, static () => 1);
        _logWorkers = new("backup", context.Seams.Scheduler, context.Mailbox, static () => Threads);
        _lagMax = context.Duration(BackupKeys.LagMsMax);
        _metadataJob = new("the metadata", _lagMax / 4, context.Now);
        _peerJob = new("the backups of other brokers", _metadataJob.Interval, context.Now);
    }

    /// <summary>
    /// The metadata and the partitions led here are saved up to this time; 0 until each was saved. From any thread.
    /// </summary>
    public long CompleteAtMs
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    private bool MayWrite => _context is { StoreStatus: StoreStatus.Confirmed, IsStoreStatusStale: false };

    /// <summary>A source for <see cref="NodeReasons"/>. From any thread.</summary>
    public IEnumerable<NodeReason> Find(ReasonQuery query) => query.Group is null && _delay is { } delay ? [delay] : [];

    public void Stop()
    {
        _metadataWorker.Stop();
        _logWorkers.Stop();
    }

    public void Run()
    {
        _confirmed.Update();
        if (MayWrite)
        {
            StartJobs();
        }
        else if (_context.StoreStatus != StoreStatus.Confirmed)
        {
            DoubtLogs();
        }

        _delay = FindDelay() ?? FindDoubt();
        CompleteAtMs = ListLeaderships(_context.Cluster.Image)
            .Select(own => _led.GetValueOrDefault(own.Id) is { IsCurrent: true } led ? led.CompleteAtMs : 0)
            .Append(_metadataJob.CompleteAtMs).Min();
    }

    private void DoubtLogs()
    {
        foreach (Led led in _led.Values)
        {
            led.MayHaveUsedOtherStore = true;
        }
    }

    private void StartJobs()
    {
        MetadataImage image = _context.Cluster.Image;
        if (_context.Cluster is { IsStarting: false, IsCutOff: false, IsStalled: false } && _confirmed.At is not null
            && image.Topics.TryGet(RemoteLogRecords.Topic, out TopicImage? identity))
        {
            SaveMetadata(image, owner: $"{_context.Cluster.ClusterId} {identity.Id}\n");
        }

        if (_saved is not null)
        {
            AddLeaderships(image);
            _led.Values.Where(static led => !led.Job.IsRunning).ToList().ForEach(Advance);
        }
    }

    private NodeReason? FindDelay()
    {
        // Read once, so that of equally old jobs the metadata come first, whose problem explains the others.
        MonotonicTime now = _context.Now;
        Job oldest = _led.Values.Where(static led => led.IsCurrent).Select(static led => led.Job)
            .Prepend(_peerJob).Prepend(_metadataJob).MaxBy(job => now - job.CompleteAt)!;
        TimeSpan lag = now - oldest.CompleteAt;
        string otherwise = MayWrite ? "the backup is behind" : "the store is unavailable or not confirmed";
        return lag <= _lagMax ? null : new(ReasonCodes.RemoteStoreFailing, "missing backups")
        {
            Detail = $"{oldest.Subject}: {oldest.Problem ?? _remote.FindProblem() ?? otherwise}",
            OtherTopic = oldest.Topic,
            AgeMs = (long)lag.TotalMilliseconds,
        };
    }

    /// <summary>All that this broker has may be saved, and yet not be all that the cluster has.</summary>
    private NodeReason? FindDoubt() => _context.Now - _confirmed.At is { } age && age > _lagMax + _confirmed.UsualDelay
        ? new(ReasonCodes.RemoteStoreFailing, "holding a backup of unknown age")
        {
            Detail = $"broker {_context.Cluster.Self} saves what it has, but no controller has confirmed that its "
                + "metadata are current and that it still leads its partitions",
            AgeMs = (long)age.TotalMilliseconds,
        }
        : null;

    private void SaveMetadata(MetadataImage image, string owner)
    {
        bool isUrgent = _saved is not null && _metadataJob is { IsRunning: false, Problem: null }
            && MetadataBackup.DifferInAccess(_saved, image, _context.Cluster.Self);
        if (isUrgent || _metadataJob.Due <= _context.Now)
        {
            (TopicIdPartition, long)[] logs = [.. _led.Values.Select(static led => (led.Id, led.Job.CompleteAtMs))];
            string[] manifests = [.. _led.Values.Select(static led => led.CompleteManifest)];
            string? ofPeer = null;
            Start(_metadataJob, _metadataWorker, Save, () => OnMetadataSaved(image, ofPeer));

            bool Save(long confirmedMs)
            {
                _folder.Claim(owner);
                _metadata.Save(image, confirmedMs, logs, manifests);
                ofPeer = _metadata.FindProblemOfPeer(image);
                return true;
            }
        }
        else if (_saved is not null && !_metadataJob.IsRunning && _rereadDue <= _context.Now)
        {
            Reread(_saved);
        }
    }

    /// <summary>
    /// The store has older metadata if the last ones went to another store, or if a write that timed out has arrived
    /// after them. A store without any may be the wrong one, and gets nothing sooner.
    /// </summary>
    private void Reread(MetadataImage saved)
    {
        long found = -1;
        _rereadDue = MonotonicTime.Never;
        _metadataWorker.Run(() => found = _folder.ReadMetadataOffset(_context.Cluster.Self.Value), _ =>
        {
            _rereadDue = _context.Now + RereadInterval;
            if (found >= 0 && found < saved.Offset)
            {
                _metadataJob.Due = _metadataJob.IsRunning ? MonotonicTime.Never : _context.Now;
                DoubtLogs();
            }
        });
    }

    private void OnMetadataSaved(MetadataImage image, string? ofPeer)
    {
        _saved = _metadataJob.Problem is null ? image : null;
        _peerJob.Problem = ofPeer;
        if (ofPeer is null)
        {
            _peerJob.CompleteAt = _metadataJob.CompleteAt;
        }
    }

    private IEnumerable<(TopicIdPartition Id, Partition Partition, LeaderEpoch Epoch)> ListLeaderships(
        MetadataImage image) =>
        from partition in _topics.Partitions()
        let id = new TopicIdPartition(partition.TopicId, partition.Id.Partition)
        let epoch = partition.Leadership.Epoch
        where Leads(partition, epoch) && RestorePlan.NeedsRecordsOf(partition.Id.Topic)
            && image.FindPartition(id) is not null
        select (id, partition, epoch);

    private void AddLeaderships(MetadataImage image)
    {
        foreach ((TopicIdPartition id, Partition partition, LeaderEpoch epoch) in ListLeaderships(image))
        {
            if (!_led.ContainsKey(id))
            {
                Job job = new($"{partition.Id}", _lagMax / 2, _context.Now) { Topic = partition.Id.Topic };
                _led[id] = new(id, partition, epoch, image.Offset, job, NewBackup(id, partition, epoch));
            }
        }
    }

    private LogBackup NewBackup(TopicIdPartition id, Partition partition, LeaderEpoch epoch) =>
        new(_folder.Of(id), _context.Store, epoch, () => Leads(partition, epoch));

    private static bool Leads(Partition partition, LeaderEpoch epoch) =>
        partition is { IsOnline: true, HasFailed: false } && partition.Leadership.Check(epoch) == ErrorCode.None;

    private void Advance(Led led)
    {
        PartitionImage? state = _context.Cluster.Image.FindPartition(led.Id);
        if (state is not null && !led.IsCurrent)
        {
            // A deleted partition stops before the image shows its deletion.
            if (state.LeaderEpoch != led.Epoch || _topics.Find(led.Partition.Id)?.TopicId == led.Id.TopicId)
            {
                _led.Remove(led.Id);
            }
        }
        else if (_saved is not null && MayWrite && (led.Job.Due <= _context.Now || led.IsUrgent(_context.Now)))
        {
            // The confirmed time counts only if the image has no later leader.
            if (state?.LeaderEpoch <= led.Epoch)
            {
                SaveLog(led, _saved);
            }
            else if (state is null && _saved.Offset > led.KnownAt && _saved.FindPartition(led.Id) is null)
            {
                DeleteLog(led);
            }
        }
    }

    private void SaveLog(Led led, MetadataImage saved)
    {
        (string topic, bool isTiered) = (led.Partition.Id.Topic, led.Partition.Log.Config.Tiering is not null);
        RemoteSegments? segments = isTiered ? _remote.Find(topic, led.Id) : null;
        if (isTiered && !TieredTopics.Contains(saved, topic))
        {
            // The metadata first: a topic that is restored without remote storage gives up its remote segments.
            _metadataJob.Due = _metadataJob.IsRunning ? MonotonicTime.Never : _context.Now;
        }
        else if (!isTiered || segments is not null)
        {
            if (led.MayHaveUsedOtherStore)
            {
                led.Backup.ForgetManifest();
                led.MayHaveUsedOtherStore = false;
            }

            led.WasTiered = isTiered;
            long nowMs = _context.NowMs;
            Start(led.Job, _logWorkers, time => led.Backup.Save(led.Partition.Log, segments, nowMs, time), () =>
            {
                led.CompleteManifest = led.Backup.CompleteManifest;
                Advance(led);
            });
        }
    }

    private void DeleteLog(Led led) => Start(
        led.Job,
        _logWorkers,
        _ =>
        {
            _folder.Of(led.Id).DeleteAll();
            return true;
        },
        () =>
        {
            if (led.Job.Problem is null)
            {
                _led.Remove(led.Id);
            }
        });

    /// <param name="work">Gets the time for which it can vouch, and returns false if there is more to do.</param>
    private void Start(Job job, RemoteWorkers workers, Func<long, bool> work, Action done)
    {
        (MonotonicTime began, long confirmedMs, bool isComplete) = (_context.Now, _confirmed.AtMs, false);
        job.Due = MonotonicTime.Never;
        workers.Run(() => isComplete = work(confirmedMs), problem =>
        {
            (job.Problem, job.Due) = (problem, began);
            if (problem is not null)
            {
                job.Due = _context.Now + (job.Interval < RetryDelayMax ? job.Interval : RetryDelayMax);
                _context.Report("back up", job.Subject, problem);
            }
            else if (isComplete)
            {
                (job.Due, job.CompleteAt, job.CompleteAtMs) = (began + job.Interval, began, confirmedMs);
            }

            done();
        });
    }

    /// <param name="KnownAt">A metadata offset at which the partition existed.</param>
    private sealed record Led(
        TopicIdPartition Id, Partition Partition, LeaderEpoch Epoch, long KnownAt, Job Job, LogBackup Backup)
    {
        public bool IsCurrent => Leads(Partition, Epoch);

        /// <summary>0 while its manifest names remote segments that were given up.</summary>
        public long CompleteAtMs =>
            Backup.FirstRemoteEnd is not null && Partition.Log.Config.Tiering is null ? 0 : Job.CompleteAtMs;

        /// <summary>The store was doubted after the last save had begun.</summary>
        public bool MayHaveUsedOtherStore { get; set; }

        /// <summary>When it was last saved.</summary>
        public bool WasTiered { get; set; }

        /// <summary>The one that was complete at the time of its job.</summary>
        public string CompleteManifest { get; set; } = "";

        /// <summary>Its last save may be in another store, or names remote segments that are being deleted.</summary>
        public bool IsUrgent(MonotonicTime now) => Job is { IsRunning: false, Problem: null }
            && (MayHaveUsedOtherStore || (WasTiered && Partition.Log.Config.Tiering is null)
                || (now - Job.CompleteAt >= ExpiryInterval && Backup.FirstRemoteEnd <= Partition.Log.LogStartOffset));
    }

    private sealed class Job(string subject, TimeSpan interval, MonotonicTime created)
    {
        public string Subject => subject;

        public TimeSpan Interval => interval;

        public string? Topic { get; init; }

        public MonotonicTime Due { get; set; } = created;

        public bool IsRunning => Due == MonotonicTime.Never;

        /// <summary>When its last complete run began.</summary>
        public MonotonicTime CompleteAt { get; set; } = created;

        /// <summary>The confirmed time of that run.</summary>
        public long CompleteAtMs { get; set; }

        public string? Problem { get; set; }
    }
}
