using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Informs each coordinator which partitions of its topic this broker leads, and about their high watermarks. Only from
/// the mailbox that applies metadata.
/// </summary>
internal sealed class CoordinatorLeaderships(LocalTopics topics)
{
    private readonly Dictionary<string, ICoordinatorPartitions> _coordinators = new(StringComparer.Ordinal);
    private readonly Dictionary<Partition, CoordinatorPartitionWatch> _watches = [];

    /// <summary>The id of each topic when this broker last began to lead one of its partitions.</summary>
    private readonly Dictionary<string, Uuid> _ids = new(StringComparer.Ordinal);

    /// <summary>Adds a new coordinator, and informs it about the partitions that this broker leads already.</summary>
    public void Add(string topicName, ICoordinatorPartitions coordinator)
    {
        _coordinators.Add(topicName, coordinator);
        OnApplied(topicName);
    }

    /// <summary>
    /// Metadata of a topic have changed. Only after they were published, because a coordinator that begins to work
    /// needs the topics that its predecessor knew.
    /// </summary>
    public void OnApplied(string topicName)
    {
        if (!_coordinators.TryGetValue(topicName, out ICoordinatorPartitions? coordinator)
            || !topics.TryFind(topicName, out LocalTopic? topic))
        {
            return;
        }

        for (int number = 0; number < Math.Min(topic.PartitionCount, coordinator.PartitionCount); number++)
        {
            if (topic.Find(number) is { } partition)
            {
                Inform(coordinator, partition);
            }
        }
    }

    /// <summary>Stops the coordinator of a partition that cannot be served any more.</summary>
    public void OnGone(Partition partition)
    {
        if (Forget(partition))
        {
            _coordinators[partition.Id.Topic].OnLeadershipLost(partition.Id.Partition, partition.Leadership.Epoch);
        }
    }

    public void OnDeleted(string topicName)
    {
        _ids.Remove(topicName);
        _coordinators.GetValueOrDefault(topicName)?.OnDeleted();
    }

    /// <summary>Only after the metadata without the topics were published.</summary>
    public void OnTopicsDeleted()
    {
        foreach (ICoordinatorPartitions coordinator in _coordinators.Values)
        {
            coordinator.OnOtherTopicsDeleted();
        }
    }

    private void Inform(ICoordinatorPartitions coordinator, Partition partition)
    {
        PartitionLeadership now = partition.Leadership;
        if (!now.IsLocal)
        {
            OnGone(partition);
        }
        else if (partition is { IsOnline: true, HasFailed: false })
        {
            if (!_watches.TryGetValue(partition, out CoordinatorPartitionWatch? watch))
            {
                // In ZooKeeper mode only the id shows that epochs and offsets start over.
                if (_ids.TryGetValue(partition.Id.Topic, out Uuid known) && known != partition.TopicId)
                {
                    OnDeleted(partition.Id.Topic);
                }

                _ids[partition.Id.Topic] = partition.TopicId;
                watch = new CoordinatorPartitionWatch(partition, coordinator);
                _watches.Add(partition, watch);
                partition.Add(watch);
            }

            if (watch.Epoch != now.Epoch)
            {
                watch.Epoch = now.Epoch;
                coordinator.OnLeadershipGained(partition.Id.Partition, now.Epoch);
            }
        }
    }

    private bool Forget(Partition partition)
    {
        if (!_watches.Remove(partition, out CoordinatorPartitionWatch? watch))
        {
            return false;
        }

        partition.Remove(watch);
        return true;
    }
}
