using System.Collections.Concurrent;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>The share partitions that this broker delivers at the moment. From any thread.</summary>
internal sealed class LeaderSharePartitions(SharePartitionContext context)
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<SharePartitionKey, LeaderSharePartition> _open = new();

    /// <summary>The answer to acknowledgements for a share partition that is not loaded.</summary>
    public static AcknowledgeResult NothingHeld { get; } =
        new(ErrorCode.InvalidRecordState, "The member holds no records of this partition.");

    public IEnumerable<SharePartitionFigures> Figures => _open.Select(static pair => pair.Value.Figures);

    public IEnumerable<NodeReason> ReasonsOf(string group) =>
        _open.Where(pair => pair.Key.GroupId == group).SelectMany(static pair => pair.Value.Reasons());

    public LeaderSharePartition? Find(SharePartitionKey key) => _open.GetValueOrDefault(key);

    /// <summary>
    /// Adds a user to a share partition, which is loaded if necessary. Null unless this broker is the leader.
    /// </summary>
    /// <param name="mailbox">Runs the timer of a new share partition.</param>
    public LeaderSharePartition? Use(string groupId, Partition partition, IMailbox mailbox)
    {
        SharePartitionKey key = new(groupId, partition.TopicId, partition.Id.Partition);
        lock (_lock)
        {
            if (Find(key) is { } known && known.TryAddUser())
            {
                return known;
            }

            if (partition.Leadership is not { IsLocal: true } leadership)
            {
                return null;
            }

            LeaderSharePartition created = new(context, key, partition, leadership, mailbox, OnClosed);
            created.Start();
            _open[key] = created;
            return created;
        }
    }

    private void OnClosed(LeaderSharePartition closed)
    {
        lock (_lock)
        {
            _open.TryRemove(KeyValuePair.Create(closed.Key, closed));
        }
    }
}
