using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Reports the logs that a restored tree does not assign to this broker, until it does or they are removed. On the
/// metadata mailbox.
/// </summary>
internal sealed class ForgottenLogs(
    BrokerId self, OutdatedReplicas outdated, StoredLogs logs, ZooKeeperProblems problems)
{
    private const string Subject = "forgotten logs";

    private readonly HashSet<TopicPartition> _all = [];

    /// <summary>The other logs that were not assigned at the start. Only a pause makes them suspect.</summary>
    private readonly HashSet<TopicPartition> _leftovers = [];

    /// <summary>The same for assigned logs with another topic id. They have their own warning.</summary>
    private readonly HashSet<TopicPartition> _conflicting = [];

    /// <summary>Called before such a log is opened. The tree may still lack the configuration of its topic.</summary>
    public Action? Returning { get; set; }

    /// <summary>Called whenever logs may have been opened or removed.</summary>
    public Action? Changed { get; set; }

    /// <summary>Also those that have another topic id than the tree, or have had no order yet.</summary>
    public IEnumerable<TopicPartition> Unserved => Stored.Where(id => logs.Find(id) is null);

    /// <summary>Those of which <see cref="AddLeftovers"/> may add logs.</summary>
    public IEnumerable<string> LeftoverTopics => _leftovers.Select(static id => id.Topic);

    private IEnumerable<TopicPartition> Stored =>
        outdated.All.Where(id => id.Topic != InternalTopics.ClusterMetadata && logs.HasFiles(id));

    /// <summary>At the start, with the topics of the tree.</summary>
    public void Find(IEnumerable<TreeTopic> topics)
    {
        _leftovers.UnionWith(logs.AtStart.Where(static id => id.Topic != InternalTopics.ClusterMetadata));
        foreach (TreeTopic topic in topics)
        {
            foreach (TopicPartition id in topic.Partitions.Index()
                .Where(partition => partition.Item.Replicas.Contains(self))
                .Select(partition => new TopicPartition(topic.Name, partition.Index)))
            {
                if (_leftovers.Remove(id) && logs.IdOf(id, topic.Id) is { IsZero: false } own && own != topic.Id)
                {
                    _conflicting.Add(id);
                }
            }
        }

        _all.UnionWith(_leftovers.Intersect(Stored));
        Report();
    }

    /// <summary>There is or was a pause, and no quorum will correct the tree. So it may lack any assignment.</summary>
    public void AddLeftovers()
    {
        List<TopicPartition> found =
            [.. _leftovers.Union(_conflicting).Where(id => logs.Find(id) is null && logs.HasFiles(id))];
        _all.UnionWith(found.Where(_leftovers.Contains));
        _leftovers.Clear();
        _conflicting.Clear();
        if (found.Count > 0)
        {
            found.ForEach(outdated.Add);
            outdated.Save();
            Report();
        }
    }

    /// <summary>Before an order is carried out.</summary>
    public void OnOrder(TopicPartition id, ReplicaOrder order)
    {
        // Not only those that were reported: the znode may have been written while the broker was down.
        if (outdated.Contains(id)
            && !order.IsFromKRaft
            && !order.State.Adding.Contains(self)
            && logs.Find(id) is null
            && logs.HasFiles(id))
        {
            Returning?.Invoke();
        }
    }

    /// <summary>After each request of the controller that may have opened or removed logs.</summary>
    public void Report()
    {
        Changed?.Invoke();
        _all.RemoveWhere(id => logs.Find(id) is not null || !logs.HasFiles(id));
        if (_all.Count == 0)
        {
            problems.Clear(Subject);
            return;
        }

        problems.Set(Subject, $"The logs of {PartitionNames.Of(_all)} are not served: ZooKeeper may have lost changes, "
            + "and does not assign them to this broker. In dual write, first let the controllers overwrite the tree. "
            + "If this remains and they are newer than the tree, see step 2 of 'Restore the ensemble' in the manual; "
            + "roll any migration back first, since KRaft mode sets them aside. If they are "
            + "not needed, stop the broker and move their folders away");
    }
}
