using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

/// <summary>
/// The operator has resumed retention, and so confirmed the assignments of the tree (I-78). The partition of a log that
/// the tree did not assign then can get other records under the same topic id, offsets and leader epochs.
/// </summary>
public sealed class Resumption
{
    private readonly ZnodeTree _tree;
    private readonly Znode _znode;
    private readonly Dictionary<string, TreeTopic?> _topics = new(StringComparer.Ordinal);

    private Resumption(ZnodeTree tree, Znode znode, ResumedZnode content) =>
        (_tree, _znode, Content) = (tree, znode, content);

    /// <summary>The znodes that a tree needs for this class, apart from topics.</summary>
    public static ImmutableArray<string> Paths { get; } =
        [ZnodePaths.Resumed, ZnodePaths.Restored, ZnodePaths.Controller];

    public ResumedZnode Content { get; }

    /// <summary>True if the tree was restored again since, or is only a copy of a quorum's metadata.</summary>
    public bool IsObsolete => _tree.Find(ZnodePaths.Restored)?.Mzxid > _znode.Mzxid || IsUnderQuorum(_tree);

    /// <summary>Null if the znode is absent or malformed.</summary>
    public static Resumption? In(ZnodeTree tree) =>
        tree.Find(ZnodePaths.Resumed) is { } znode && ResumedZnode.Decode(znode.Data).Value is { } content
            ? new Resumption(tree, znode, content)
            : null;

    /// <summary>One multi, which fails with <see cref="ZooKeeperError.NoNode"/> if the pause has ended.</summary>
    /// <param name="tree">Also has the <see cref="ZnodePaths.RestoreReports"/> that the operator was shown.</param>
    public static List<ZnodeOperation> Plan(ZnodeTree tree, TreeContents contents, long unixMilliseconds)
    {
        ZnodeOperation resume = ZnodeOperation.Delete(ZnodePaths.RetentionPaused, ZnodeStat.AnyVersion);
        if (IsUnderQuorum(tree))
        {
            return [resume];
        }

        Resumption? last = In(tree);
        long timestamp = Math.Max(unixMilliseconds, last?.Content.Timestamp + 1 ?? 0);
        byte[] data = new ResumedZnode(timestamp, [.. RestoreFindings.WithUnservedLogs(tree, contents)]).Encode();
        ZnodeOperation create = ZnodeOperation.Create(ZnodePaths.Resumed, data);
        // Its czxid remains that of the first resumption after a restore, for brokers that miss several.
        return last is { IsObsolete: false }
            ? [resume, ZnodeOperation.SetData(ZnodePaths.Resumed, data, ZnodeStat.AnyVersion)]
            : tree.Contains(ZnodePaths.Resumed)
                ? [resume, ZnodeOperation.Delete(ZnodePaths.Resumed, ZnodeStat.AnyVersion), create]
                : [resume, create];
    }

    /// <param name="topicId">That of the log; zero if it has none.</param>
    public LogAssignment AssignmentOf(TopicPartition id, Uuid topicId, BrokerId broker)
    {
        if (TopicOf(id.Topic) is not { } topic || !(topic.Id == topicId || topic.Id.IsZero || topicId.IsZero))
        {
            return LogAssignment.Unaffected;
        }

        if (topic.Partitions.ElementAtOrDefault(id.Partition) is not { } state || !state.Replicas.Contains(broker))
        {
            return LogAssignment.Unassigned;
        }

        if (state.Isr.Contains(broker) || RecoveryEpochs.AwaitsComparison(state))
        {
            return LogAssignment.Unaffected;
        }

        bool isTopicChanged = _tree.Find(ZnodePaths.Topic(id.Topic))?.Mzxid > _znode.Czxid;
        bool isStateNew = _tree.Find(ZnodePaths.PartitionState(id.Topic, id.Partition))?.Czxid > _znode.Czxid;
        return !isTopicChanged ? LogAssignment.Unaffected
            : state.Adding.Contains(broker) ? LogAssignment.Reassigned
            : isStateNew ? LogAssignment.Recreated
            : LogAssignment.Unaffected;
    }

    private static bool IsUnderQuorum(ZnodeTree tree) =>
        ControllerZnode.Decode(tree.Find(ZnodePaths.Controller)?.Data).Value is { IsKRaft: true };

    private TreeTopic? TopicOf(string name) =>
        _topics.TryGetValue(name, out TreeTopic? topic) ? topic : _topics[name] = TreeTopic.Of(_tree, name, []);
}
