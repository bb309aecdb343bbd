using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The logs that the tree does not assign to this broker. They stay where they are, unopened. After a crash they must
/// be recovered once, or no later shutdown of their directory would be clean.
/// </summary>
internal sealed class LeftoverLogs
{
    /// <summary>The topic's own may be lost. This one keeps gaps, and a start below the first segment.</summary>
    private static readonly LogConfig KeepingAll = LogConfig.Default with
    {
        Append = LogConfig.Default.Append with { IsCompacted = true },
        Tiering = new TieringConfig(LocalRetentionMs: -1, LocalRetentionBytes: -1),
    };

    private readonly List<(LogDirectory Directory, TopicPartition Id)> _unrecovered;

    /// <summary>A topic whose znodes are malformed may still be assigned, so its logs stay in doubt.</summary>
    public LeftoverLogs(LogDirectories directories, ZnodeTree tree, TreeContents contents, BrokerId self)
    {
        bool IsLeftover(TopicPartition id) => contents.Topics.TryGetValue(id.Topic, out TreeTopic? topic)
            ? topic.Partitions.ElementAtOrDefault(id.Partition)?.Replicas.Contains(self) != true
            : id.Topic != InternalTopics.ClusterMetadata && !tree.Contains(ZnodePaths.Topic(id.Topic));

        _unrecovered =
        [
            .. from directory in directories.All
               where !directory.WasCleanShutdown
               from id in directory.PartitionsAtStart.Union(directory.UnopenedFutures)
               where IsLeftover(id)
               select (directory, id),
        ];
    }

    /// <summary>Just before the directories are closed, so that nothing expires or is compacted. Blocks.</summary>
    public void Recover(long nowMs, IBrokerEvents events)
    {
        foreach ((LogDirectory directory, TopicPartition id) in _unrecovered)
        {
            string? failure = directory.Contains(id)
                ? directory.Open(id, directory.StoredTopicId(id), KeepingAll, nowMs).Message
                : null;
            if (failure is not null || directory.HasUnopenedFuture(id))
            {
                events.ClusterImpaired($"This shutdown counts as a crash, because a folder of {id} in {directory.Path} "
                    + (failure is null ? "is an unfinished copy" : $"cannot be recovered: {failure.TrimEnd('.')}")
                    + ". ZooKeeper did not assign it to this broker at the start. If it is not needed, move it out of "
                    + "the log directory");
            }
        }
    }
}
