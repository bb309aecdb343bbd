using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Applies metadata images to this broker: opens and deletes logs, becomes or stops being leader or follower, applies
/// configurations, and finally publishes the image. Only from the blocking metadata mailbox.
/// </summary>
internal sealed class MetadataApplier : IMetadataSubscriber
{
    /// <summary>The interval of retries to open logs that could not be opened for a transient reason.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly BrokerParts _parts;
    private readonly LogDirectories _directories;
    private readonly DirectoryAssignments _assignments;
    private readonly ReplicaMoves _moves;
    private readonly IBrokerEvents _events;
    private readonly IMailbox _mailbox;
    private readonly ClusterView _cluster;
    private readonly LocalTopics _topics;
    private readonly LostReplicas _lost;
    private readonly RetryTimer _retry;
    private List<Partition> _unopened = [];
    private TopicInForce? _lastTopic;
    private LogConfig _lastConfig = LogConfig.Default;
    private PartitionLeadership _lastLeadership = PartitionLeadership.Unknown;
    private readonly Uuid _incarnation;
    private MetadataImage _newest = MetadataImage.Empty;
    private bool _mayLead;
    private bool _isOpened;
    private volatile bool _isStopped;

    /// <param name="incarnation">The incarnation id of this start of the broker.</param>
    /// <param name="mailbox">Runs all calls.</param>
    public MetadataApplier(
        BrokerParts parts,
        LogDirectories directories,
        DirectoryAssignments assignments,
        IBrokerEvents events,
        Uuid incarnation,
        IMailbox mailbox)
    {
        _parts = parts;
        _directories = directories;
        _assignments = assignments;
        _moves = parts.Moves;
        _events = events;
        _incarnation = incarnation;
        _mailbox = mailbox;
        _cluster = parts.Cluster;
        _topics = parts.Topics;
        _lost = new LostReplicas(directories, parts.Cluster.Self);
        _retry = new RetryTimer(this);
        Coordinators = new CoordinatorLeaderships(parts.Topics);
        Configs = new ConfigApplier(parts, events);
    }

    /// <summary>Informed about the leadership of the coordinators' partitions.</summary>
    public CoordinatorLeaderships Coordinators { get; }

    public ConfigApplier Configs { get; }

    /// <summary>The logs of partitions without a leader.</summary>
    public ReplicaLogReports Reports { get; } = new();

    public void Apply(MetadataImage image, MetadataDelta delta)
    {
        // First, because partitions use it to judge their followers.
        _parts.Brokers.Image = image;
        _newest = image;
        _mayLead = image.TryGetBroker(_cluster.Self, out BrokerRegistration? self)
            && self.IncarnationId == _incarnation;
        if (!_isOpened)
        {
            Configs.Apply(image);
            _cluster.Publish(image);
            return;
        }

        ApplyConfigs(image, delta);
        ApplyDeletions(delta);
        foreach (TopicDelta topic in delta.ChangedTopics.Values)
        {
            foreach ((int number, PartitionImage partition) in topic.ChangedPartitions)
            {
                ApplyPartition(image, topic.Name, topic.Id, number, partition);
            }
        }

        if (delta.Before.Version is not { HasDirectoryAssignment: true })
        {
            _assignments.AddAll(image, _topics, _directories);
        }

        // Last, so that whoever finds a topic in the image also finds its partitions here.
        _cluster.Publish(image);
        Reports.Publish();
        _lastTopic = null;
        if (delta.DeletedTopics.Count > 0)
        {
            // Not earlier, because until then offsets can be committed for them.
            _parts.Groups?.OnTopicsDeleted(
                [.. delta.DeletedTopics.Select(static deleted => new DeletedTopic(deleted.Value.Name, deleted.Key))]);
        }

        foreach (TopicDelta topic in delta.ChangedTopics.Values)
        {
            Coordinators.OnApplied(topic.Name);
        }

        if (delta.DeletedTopics.Count > 0 || delta.ChangedTopics.Values.Any(ConcernsAssignments))
        {
            _parts.Groups?.OnTopicsChanged();
        }
    }

    /// <summary>
    /// Opens the logs according to the latest image. Called only once that contains everything that was committed at
    /// startup: an older image may lack topics whose files are on the disks already, and would have them set aside.
    /// </summary>
    public void Open()
    {
        ApplyAll(_newest);
        _isOpened = true;
        _lastTopic = null;
        if (!_isStopped)
        {
            SetStraysAside(_newest);
            _lost.Describe().ToList().ForEach(_events.ClusterImpaired);
        }
    }

    /// <summary>
    /// The node is closed before it was ready: logs that are not open yet stay closed, without recovery. From any
    /// thread.
    /// </summary>
    public void StopOpening() => _isStopped = true;

    /// <summary>
    /// A log directory has failed: requests that wait for its partitions are answered immediately, and their
    /// coordinators stop.
    /// </summary>
    public void OnDirectoryOffline()
    {
        foreach (LocalTopic topic in _topics.All())
        {
            for (int number = 0; number < topic.PartitionCount; number++)
            {
                if (topic.Find(number) is { HasFailed: true } partition)
                {
                    Coordinators.OnGone(partition);
                    _parts.Fetchers.Leave(partition);
                    partition.NotifyWaiters();
                    if (_newest.FindPartition(new TopicIdPartition(topic.Id, number)) is { } state)
                    {
                        Reports.Update(partition, state, lost: null);
                    }
                }
            }
        }

        Reports.Publish();
    }

    /// <summary>
    /// Sets aside the files of partitions that do not belong to this broker according to the metadata: their topic was
    /// deleted while the node was down, or it crashed before they were renamed. Also the files of a partition that is
    /// open in another directory: their directory was offline when an earlier topic of the same name was deleted, and
    /// they must not be used after a later start.
    /// </summary>
    private void SetStraysAside(MetadataImage image)
    {
        foreach (LogDirectory directory in _directories.All)
        {
            // Copies of partitions that no longer exist are deleted.
            foreach (TopicPartition id in directory.UnopenedFutures.Where(id => !IsAssigned(image, id)))
            {
                directory.DeleteFuture(id, _parts.Time.UnixMilliseconds);
            }

            foreach (TopicPartition id in directory.PartitionsAtStart)
            {
                bool isElsewhere = _directories.Find(id) is not null && directory.Find(id) is null;
                if (id.Topic != InternalTopics.ClusterMetadata
                    && (isElsewhere || !IsAssigned(image, id))
                    && directory.Contains(id)
                    && directory.SetAside(id) is { } aside)
                {
                    string why = isElsewhere ? "Its log lies in another directory" : "It is not in the metadata";
                    _events.PartitionOffline(id, $"{why}; files of its name were set aside as {aside}.");
                }
            }
        }
    }

    private bool IsAssigned(MetadataImage image, TopicPartition id) =>
        image.Topics.TryGet(id.Topic, out TopicImage? topic)
        && topic.TryGetPartition(id.Partition, out PartitionImage? partition)
        && partition.Replicas.Contains(_cluster.Self);

    private void ApplyAll(MetadataImage image)
    {
        foreach (TopicImage topic in image.Topics.SortedByName())
        {
            for (int number = 0; number < topic.PartitionLimit; number++)
            {
                if (topic.TryGetPartition(number, out PartitionImage? partition))
                {
                    ApplyPartition(image, topic.Name, topic.Id, number, partition);
                }
            }
        }
    }

    /// <summary>
    /// True if the topic has more partitions or other replicas than before, which consumer groups depend on.
    /// </summary>
    private static bool ConcernsAssignments(TopicDelta topic) => topic.ChangedPartitions.Any(changed =>
        !topic.Before.TryGetPartition(changed.Key, out PartitionImage? before)
        || !before.Replicas.SequenceEqual(changed.Value.Replicas));

    private void ApplyDeletions(MetadataDelta delta)
    {
        if (delta.DeletedTopics.Count == 0)
        {
            return;
        }

        List<Partition> gone = [];
        foreach (Uuid id in delta.DeletedTopics.Keys)
        {
            gone.AddRange(_topics.Remove(id));
        }

        Remove(gone);
        foreach (TopicImage topic in delta.DeletedTopics.Values)
        {
            Coordinators.OnDeleted(topic.Name);
        }
    }

    private void ApplyPartition(
        MetadataImage image, string topic, Uuid topicId, int number, PartitionImage wanted, bool isRetry = false)
    {
        TopicPartition id = new(topic, number);
        if (_isStopped)
        {
            return;
        }

        Partition? partition = _topics.TryFind(topicId, out LocalTopic? known) ? known.Find(number) : null;
        if (!wanted.Replicas.Contains(_cluster.Self))
        {
            if (partition is not null)
            {
                _topics.Remove(partition);
                Remove([partition]);
            }

            return;
        }

        LostReplica? lost = _lost.Find(new TopicIdPartition(topicId, number));
        if (lost is not null && partition is { IsOnline: false } && MayCreateLog(image, wanted))
        {
            _topics.Remove(partition);
            Retire(partition);
            partition = null;
        }

        bool isOpened = partition is null;
        if (partition is null)
        {
            partition = Open(image, id, topicId, wanted, isRetry);
            _topics.Put(partition);
            if (partition is { IsOnline: true, Log.AwaitsFlush: true })
            {
                // Acknowledged records can be read as soon as the node is ready, without waiting for the first flush.
                partition.Log.FlushRecords();
            }
        }

        partition.Apply(LeadershipOf(wanted), _parts.Time.Monotonic);
        if (partition is { IsOnline: true, Leadership.IsLocal: true })
        {
            // Records that were not flushed in an earlier leadership may not have been acknowledged.
            _parts.Flushes.Request(partition);
        }

        _parts.Fetchers.Assign(partition);
        if (isOpened && partition.IsOnline)
        {
            _moves.Resume(partition);
        }

        Report(image, partition, wanted);
    }

    private bool MayCreateLog(MetadataImage image, PartitionImage state) =>
        _lost.MayCreateLog(image, state, leads: _mayLead && state.Leader == _cluster.Self);

    /// <summary>Tells the controller what it needs to know of a replica to elect a leader.</summary>
    private void Report(MetadataImage image, Partition partition, PartitionImage state)
    {
        TopicIdPartition id = new(partition.TopicId, partition.Id.Partition);
        if (_lost.Find(id) is { } lost && _lost.IsReplaced(lost, partition, state))
        {
            _lost.Remove(id);
            Assign(image, id, state, _directories.Holding(partition.Log)!.Id);
        }

        Reports.Update(partition, state, _lost.Find(id));
    }

    private void Assign(MetadataImage image, TopicIdPartition id, PartitionImage state, Uuid directory)
    {
        if (directory != state.DirectoryOf(_cluster.Self) && image.Version is { HasDirectoryAssignment: true })
        {
            _assignments.Add(id, directory);
        }
    }

    /// <summary>Adjacent partitions share their state in the image, and then also their leadership here.</summary>
    /// <remarks>
    /// Until the image contains the registration of this start, leaderships in it belong to the previous incarnation,
    /// whose log may have been longer. Continuing in the same epoch could assign an offset twice (I-01). With the
    /// registration the controller revokes these leaderships.
    /// </remarks>
    private PartitionLeadership LeadershipOf(PartitionImage state)
    {
        BrokerId leader = state.Leader != _cluster.Self || _mayLead ? state.Leader : BrokerId.None;
        PartitionLeadership leadership = new(
            leader,
            IsLocal: leader == _cluster.Self,
            state.LeaderEpoch,
            state.PartitionEpoch,
            state.Replicas,
            state.Isr)
        {
            AddingReplicas = state.Adding,
            IsReassigning = state.IsReassigning,
        };
        _lastLeadership = leadership == _lastLeadership ? _lastLeadership : leadership;
        return _lastLeadership;
    }

    private Partition Open(
        MetadataImage image, TopicPartition id, Uuid topicId, PartitionImage wanted, bool isRetry)
    {
        TopicInForce inForce = InForce(image, id.Topic);
        Partition opened;
        Uuid assigned = wanted.DirectoryOf(_cluster.Self);
        TopicIdPartition key = new(topicId, id.Partition);
        bool isTiered = TieredTopics.Contains(image, id.Topic);
        if (!_isOpened && !isTiered)
        {
            _lost.Check(id, topicId, wanted);
        }

        if (isTiered)
        {
            opened = Partition.Offline(id, topicId, _parts.Brokers, TieredTopics.OfflineReason);
            _events.PartitionOffline(id, TieredTopics.OfflineReason);
            // So that the controller elects another replica.
            Assign(image, key, wanted, DirectoryId.Lost);
        }
        else if (_lost.Find(key) is { } lost && !MayCreateLog(image, wanted))
        {
            opened = Partition.Offline(id, topicId, _parts.Brokers, $"The replica is lost: {lost.Reason}.");
            Assign(image, key, wanted, _lost.IsElsewhere(assigned) ? assigned : DirectoryId.Lost);
        }
        else if (OpenLog(id, topicId, assigned, inForce.Config) is not var (directory, result))
        {
            opened = Partition.Offline(
                id, topicId, _parts.Brokers, $"It may lie in the log directory {assigned}, which is offline.");
            _events.PartitionOffline(id, opened.OfflineReason!);
        }
        else
        {
            opened = result.Log is { } log
                ? Partition.Online(id, topicId, _parts.Brokers, log)
                : Partition.Offline(id, topicId, _parts.Brokers, result.Message ?? result.Error.ToString());
            if (!opened.IsOnline && (!isRetry || !result.IsTransient))
            {
                // The operator is informed of a full disk once, not for each retry.
                _events.PartitionOffline(id, opened.OfflineReason!);
            }

            if (!_isOpened && opened.IsOnline)
            {
                _lost.CheckOpened(opened.Log, wanted);
            }

            // Without its log a replica can neither lead nor be in sync. The controller must know that.
            bool isLost = !opened.IsOnline && directory.OfflineReason is null;
            Uuid place = isLost ? DirectoryId.Lost : directory.Id;
            if (result.IsTransient)
            {
                _unopened.Add(opened);
                _mailbox.Arm(_retry, RetryInterval);
            }
            else if (_lost.Find(key) is null)
            {
                Assign(image, key, wanted, place);
            }
        }

        Configure(opened, inForce);
        return opened;
    }

    /// <summary>Opens the log where it exists, or where it should be created; null if that is impossible.</summary>
    private (LogDirectory Directory, LogOpenResult Result)? OpenLog(
        TopicPartition id, Uuid topicId, Uuid assigned, LogConfig config)
    {
        Uuid? known = assigned == DirectoryId.Unassigned ? null : assigned;
        LogDirectory? preferred = _moves.TakePreference(id);
        while (_directories.DirectoryFor(id, known, preferred) is { } directory)
        {
            LogOpenResult result = directory.Open(id, topicId, config, _parts.Time.UnixMilliseconds);
            if (result.Error != ErrorCode.InconsistentTopicId || directory.SetAside(id) is not { } aside)
            {
                return (directory, result);
            }

            // The topic was deleted and created again under the same name, and its old files were not renamed because
            // of a crash or a failed directory. The files of the new topic, if any, may be in another directory.
            _events.PartitionOffline(id, $"{result.Message}. Its files were set aside as {aside}.");
        }

        return null;
    }

    /// <summary>The partitions of a topic are processed one after the other and share one configuration.</summary>
    private TopicInForce InForce(MetadataImage image, string topic)
    {
        if (_lastTopic is not { } last || !ReferenceEquals(last.Image, image) || last.Topic != topic)
        {
            TopicSettings settings = _parts.Configs.TopicSettings(image, topic);
            LogConfig config = LogConfigs.From(settings);
            // One object for all topics without settings of their own.
            _lastConfig = config == _lastConfig ? _lastConfig : config;
            last = new TopicInForce(image, topic, settings, _lastConfig);
            _lastTopic = last;
        }

        return last;
    }

    /// <summary>
    /// Opens logs that failed to open because the disk was full or too many files were open, so that service resumes
    /// automatically.
    /// </summary>
    private void OpenAgain()
    {
        List<Partition> unopened = _unopened;
        _unopened = [];
        MetadataImage image = _cluster.Image;
        foreach (Partition partition in unopened)
        {
            // Deleted, moved to another broker, or opened again in the meantime.
            TopicIdPartition id = new(partition.TopicId, partition.Id.Partition);
            if (partition.IsRetired
                || image.FindPartition(id) is not { } wanted
                || !_topics.TryFind(partition.TopicId, out LocalTopic? topic)
                || !ReferenceEquals(topic.Find(partition.Id.Partition), partition))
            {
                continue;
            }

            _topics.Remove(partition);
            ApplyPartition(
                image, partition.Id.Topic, partition.TopicId, partition.Id.Partition, wanted, isRetry: true);
            // Requests that wait on the old object check again and find the new one.
            partition.Retire();
            Coordinators.OnApplied(partition.Id.Topic);
        }

        Reports.Publish();
    }

    /// <summary>Takes a replica offline or back online, because remote storage was turned on or off.</summary>
    private void Reopen(MetadataImage image, Partition partition)
    {
        if (image.FindPartition(new TopicIdPartition(partition.TopicId, partition.Id.Partition)) is not { } wanted
            || !wanted.Replicas.Contains(_cluster.Self))
        {
            return;
        }

        _topics.Remove(partition);
        Retire(partition);
        if (partition.IsOnline)
        {
            TieredTopics.Freeze(partition.Log);
        }

        ApplyPartition(image, partition.Id.Topic, partition.TopicId, partition.Id.Partition, wanted);
        Coordinators.OnApplied(partition.Id.Topic);
    }

    private void Retire(Partition partition)
    {
        Coordinators.OnGone(partition);
        _parts.Fetchers.Leave(partition);
        partition.Retire();
        _moves.Cancel(partition);
        _parts.Flushes.Forget(partition);
    }

    private void Remove(List<Partition> partitions)
    {
        foreach (Partition partition in partitions)
        {
            TopicIdPartition id = new(partition.TopicId, partition.Id.Partition);
            Retire(partition);
            _lost.Remove(id);
            Reports.Remove(id);
        }

        List<TopicPartition> ids = partitions.ConvertAll(static partition => partition.Id);
        foreach (LogDirectory directory in _directories.All)
        {
            directory.Delete(ids, _parts.Time.UnixMilliseconds);
        }
    }

    private void ApplyConfigs(MetadataImage image, MetadataDelta delta)
    {
        bool brokerChanged = false;
        List<LocalTopic> changed = [];
        foreach (ConfigResource resource in delta.ChangedConfigs)
        {
            brokerChanged |= resource.Type == ConfigResourceType.Broker;
            if (resource.Type == ConfigResourceType.Topic && _topics.TryFind(resource.Name, out LocalTopic? topic))
            {
                changed.Add(topic);
            }
        }

        if (brokerChanged)
        {
            // Contains the defaults for all topics.
            Configs.Apply(image);
        }

        foreach (LocalTopic topic in brokerChanged ? _topics.All() : changed)
        {
            Configure(image, topic);
        }
    }

    private void Configure(MetadataImage image, LocalTopic topic)
    {
        TopicInForce inForce = InForce(image, topic.Name);
        bool isTiered = TieredTopics.Contains(image, topic.Name);
        for (int number = 0; number < topic.PartitionCount; number++)
        {
            if (topic.Find(number) is { } before && isTiered != (before.OfflineReason == TieredTopics.OfflineReason))
            {
                Reopen(image, before);
            }

            if (topic.Find(number) is { } partition)
            {
                Configure(partition, inForce);
                if (partition.IsOnline)
                {
                    partition.Configure(inForce.Config);
                }
            }
        }
    }

    private void Configure(Partition partition, TopicInForce inForce)
    {
        TopicSettings settings = inForce.Settings;
        partition.MinInSyncReplicas = settings.InSyncReplicasMin;
        partition.IsThrottledAsLeader = IsNamed(settings.LeaderThrottledReplicas, partition);
        partition.IsThrottledAsFollower = IsNamed(settings.FollowerThrottledReplicas, partition);
    }

    private bool IsNamed(IReadOnlyList<string> replicas, Partition partition) =>
        replicas.Count > 0 && (replicas[0] == "*" || replicas.Contains($"{partition.Id.Partition}:{_cluster.Self}"));

    /// <summary>The configuration of a topic in an image.</summary>
    private sealed record TopicInForce(MetadataImage Image, string Topic, TopicSettings Settings, LogConfig Config);

    private sealed class RetryTimer(MetadataApplier owner) : TimerItem
    {
        public override void Fire() => owner.OpenAgain();
    }
}
