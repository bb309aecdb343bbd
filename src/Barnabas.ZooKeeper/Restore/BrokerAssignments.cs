using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

/// <summary>Tells how a tree has come to assign partitions to one broker (I-78).</summary>
public sealed class BrokerAssignments(ZnodeTree tree, BrokerId broker)
{
    private readonly Dictionary<string, TreeTopic?> _topics = new(StringComparer.Ordinal);

    /// <param name="topicId">That of the broker's log; zero if it has none.</param>
    public LogAssignment Since(long zxid, TopicPartition id, Uuid topicId)
    {
        if (TopicOf(id.Topic) is not { } topic || !(topic.Id == topicId || topic.Id.IsZero || topicId.IsZero))
        {
            return LogAssignment.Unaffected;
        }

        if (StateOf(id) is not { } state || !state.Replicas.Contains(broker))
        {
            return LogAssignment.Unassigned;
        }

        bool isTopicChanged = tree.Find(ZnodePaths.Topic(id.Topic))?.Mzxid > zxid;
        bool isStateNew = tree.Find(ZnodePaths.PartitionState(id.Topic, id.Partition))?.Czxid > zxid;
        return !isTopicChanged ? LogAssignment.Unaffected
            : state.Adding.Contains(broker) ? LogAssignment.Reassigned
            : isStateNew ? LogAssignment.Recreated
            : LogAssignment.Unaffected;
    }

    /// <summary>True if only other brokers are in sync. Otherwise this one's log may still be elected.</summary>
    public bool IsSuperseded(TopicPartition id) =>
        StateOf(id) is { Isr.IsEmpty: false } state && !state.Isr.Contains(broker);

    private PartitionImage? StateOf(TopicPartition id) =>
        TopicOf(id.Topic)?.Partitions.ElementAtOrDefault(id.Partition);

    private TreeTopic? TopicOf(string name) =>
        _topics.TryGetValue(name, out TreeTopic? topic) ? topic : _topics[name] = TreeTopic.Of(tree, name, []);
}
