using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// Feeds the znodes that were read and the responses of brokers to the controller core in ZooKeeper mode. Only
/// <see cref="Repair"/> decides anything; all other changes of the image are in the tree already, or never get there.
/// </summary>
public sealed class TreeObserver
{
    private readonly ControllerCore _core;

    /// <summary>Activates a core without brokers and topics.</summary>
    public TreeObserver(ControllerOptions options, IConfigValidation configs, IEntropy entropy, MonotonicTime now)
    {
        _core = new ControllerCore(options with { UsesZooKeeper = true }, configs, new NoQuorum(), entropy);
        // The tree has no place for what later versions add: directories and eligible leader replicas.
        var bootstrap = BootstrapMetadata.FromFeatures(
            MetadataVersion.Minimum, ImmutableDictionary<string, short>.Empty, [], "ZooKeeper mode");
        _core.Activate(new MetadataReplay(MetadataImage.Empty), epoch: 0, nextOffset: 0, bootstrap, now);
    }

    public ControllerCore Core => _core;

    /// <summary>Replaces the registered brokers. A fenced one is still registered, but dead.</summary>
    public void SetBrokers(List<BrokerRegistration> brokers, MonotonicTime now) => _core.Run(now, step =>
    {
        foreach (BrokerRegistration known in step.Image.Brokers.Values)
        {
            if (!brokers.Exists(broker => broker.Id == known.Id))
            {
                step.AddUnbounded(
                    new(new UnregisterBrokerRecord { BrokerId = known.Id.Value, BrokerEpoch = known.Epoch }, 0));
            }
        }

        foreach (BrokerRegistration found in brokers)
        {
            if (!found.Equals(step.Image.Brokers.GetValueOrDefault(found.Id)))
            {
                step.AddUnbounded(found.ToRecord(step.Version));
            }
        }
    });

    /// <summary>Adds records of topics, partitions and producer ids that are in the tree.</summary>
    /// <remarks>A partition without a state has no leader and the epochs -1; all its replicas are in sync.</remarks>
    public void Adopt(IEnumerable<MessageAndVersion> records, MonotonicTime now) => _core.Run(now, step =>
    {
        foreach (MessageAndVersion record in records)
        {
            step.AddUnbounded(record);
        }
    });

    /// <summary>Copies the configurations of brokers and of existing topics from another image.</summary>
    public void CopyConfigs(MetadataImage source, IEnumerable<ConfigResource> resources, MonotonicTime now) =>
        _core.Run(now, step =>
        {
            // A leftover of an earlier topic must not become part of a new one.
            foreach (ConfigResource resource in resources.Where(resource =>
                resource.Type != ConfigResourceType.Topic || step.Image.Topics.TryGet(resource.Name, out _)))
            {
                ImmutableSortedDictionary<string, string> wanted = source.ConfigsOf(resource);
                ImmutableSortedDictionary<string, string> known = step.Image.ConfigsOf(resource);
                foreach (string key in known.Keys.Union(wanted.Keys).Where(
                    key => known.GetValueOrDefault(key) != wanted.GetValueOrDefault(key)))
                {
                    step.AddUnbounded(ImageRecords.ConfigChange(resource, key, wanted.GetValueOrDefault(key)));
                }
            }
        });

    /// <summary>Keeps what a broker has answered to LeaderAndIsr, if it is still registered with this epoch.</summary>
    /// <param name="offline">Replicas with a storage error.</param>
    /// <param name="online">Replicas that lead or follow, or could. Their earlier reports are dropped.</param>
    /// <returns>True if <see cref="Repair"/> may have something to do.</returns>
    public bool OnReplicaStates(
        BrokerId id,
        long epoch,
        IEnumerable<TopicIdPartition> offline,
        IEnumerable<TopicIdPartition> online,
        List<BrokerHeartbeatRequest.ReplicaLog> logs)
    {
        if (!_core.Image.TryGetBroker(id, out BrokerRegistration? broker) || broker.Epoch != epoch)
        {
            return false;
        }

        BrokerSession session = _core.Sessions.Open(id, epoch);
        HashSet<TopicIdPartition> marked = session.OfflineReplicas ??= [];
        int count = marked.Count;
        foreach (TopicIdPartition replica in online)
        {
            marked.Remove(replica);
            session.ReplicaLogs?.Remove(replica);
        }

        bool hasChanged = marked.Count != count;
        foreach (TopicIdPartition replica in offline)
        {
            hasChanged |= marked.Add(replica);
        }

        if (logs.Count > 0)
        {
            UncleanRecovery.Store(_core.Image, id, session, logs);
        }

        return hasChanged || logs.Count > 0;
    }

    /// <summary>Adds to the reports that <see cref="OnReplicaStates"/> has kept which brokers they cover.</summary>
    public void OnCovers(BrokerId id, long epoch, List<LeaderAndIsrResponse.ReplicaLog> reports)
    {
        foreach (LeaderAndIsrResponse.ReplicaLog report in reports.Where(static log => log.Covers.Count > 0))
        {
            TopicIdPartition partition = new(report.TopicId, report.PartitionIndex);
            if (_core.Sessions.Find(id, epoch)?.ReplicaLogs is { } logs
                && logs.TryGetValue(partition, out ReplicaLog log)
                && log.CurrentLeaderEpoch.Value == report.CurrentLeaderEpoch)
            {
                logs[partition] = log with
                {
                    Covers =
                        report.Covers.ConvertAll(static broker => (new BrokerId(broker.BrokerId), broker.BrokerEpoch)),
                };
            }
        }
    }

    /// <summary>Keeps what a broker has said of its full or hanging disks in a response to LeaderAndIsr.</summary>
    /// <returns>True if <see cref="Repair"/> may have something to do.</returns>
    public bool OnUnwritable(BrokerId id, long epoch, LeaderAndIsrResponse response)
    {
        if (!_core.Image.TryGetBroker(id, out BrokerRegistration? broker) || broker.Epoch != epoch)
        {
            return false;
        }

        BrokerSession session = _core.Sessions.Open(id, epoch);
        HashSet<TopicIdPartition> replicas = [.. response.UnwritableReplicas.SelectMany(static topic =>
            topic.Partitions.Select(number => new TopicIdPartition(topic.TopicId, number)))];
        bool hasChanged =
            session.IsUnwritable != response.IsUnwritable || !replicas.SetEquals(session.UnwritableReplicas ?? []);
        (session.IsUnwritable, session.UnwritableReplicas) = (response.IsUnwritable, replicas);
        return hasChanged;
    }

    /// <summary>Sets which brokers are silent (I-57). True if <see cref="Repair"/> may have something to do.</summary>
    public bool SetSilent(IReadOnlySet<(BrokerId Id, long Epoch)> silent)
    {
        bool hasChanged = false;
        foreach (BrokerRegistration broker in _core.Image.Brokers.Values)
        {
            bool isSilent = silent.Contains((broker.Id, broker.Epoch));
            if (isSilent != (_core.Sessions.Find(broker.Id, broker.Epoch)?.IsSilent ?? false))
            {
                _core.Sessions.Open(broker.Id, broker.Epoch).IsSilent = isSilent;
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    /// <summary>The replicas of registered brokers that have a storage error.</summary>
    public ImmutableSortedSet<(TopicIdPartition Partition, BrokerId Broker)> OfflineReplicas() =>
    [
        .. _core.Image.Brokers.Values.SelectMany(broker =>
            (_core.Sessions.Find(broker.Id, broker.Epoch)?.OfflineReplicas ?? [])
                .Select(partition => (partition, broker.Id))),
    ];

    /// <summary>Elects leaders and changes in-sync replicas wherever they do not fit the brokers.</summary>
    /// <param name="restartOf">Whether a broker has registered since the state of a partition was decided.</param>
    /// <param name="isFirst">The topics were just loaded.</param>
    public ControllerStep Repair(
        Func<TopicIdPartition, BrokerId, BrokerRestart> restartOf, bool isFirst, MonotonicTime now) =>
        _core.Run(
            now,
            step => new PartitionRepair(step) { RestartOf = restartOf, ResumesReassignments = isFirst }.AddRecords());

    private sealed class NoQuorum : IQuorumMembership
    {
        public IEnumerable<BrokerId> Voters => [];

        public short KRaftVersion => 0;

        public string LackFor(short kraftVersion) => "The cluster runs in ZooKeeper mode.";
    }
}
