using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Checks that a quorum writes the in-sync replicas to the tree that it has accepted from this leader. If it cannot, it
/// may elect one of them in KRaft mode, of which neither this broker nor the tree learns. The broker then begins the
/// <see cref="RetentionPause"/>, so that a rollback without the quorum compares the logs. On the metadata mailbox.
/// </summary>
internal sealed class UnwrittenIsrs(TreeSession session, ReplicaOrders orders, RetentionPause pause, IMailbox mailbox)
    : TimerItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The partitions to check, with the time of their first unconfirmed change.</summary>
    private readonly Dictionary<TopicPartition, MonotonicTime> _unconfirmed = [];

    private bool _isStopped;

    /// <summary>The controller has accepted a change of the in-sync replicas.</summary>
    public void OnAccepted(TopicPartition id)
    {
        if (!_isStopped && FromQuorum(id) is not null && _unconfirmed.TryAdd(id, mailbox.Now) && !IsArmed)
        {
            mailbox.Arm(this, Interval);
        }
    }

    public void Stop()
    {
        _isStopped = true;
        mailbox.Disarm(this);
    }

    public override void Fire()
    {
        if (_unconfirmed.Count == 0)
        {
            return;
        }

        mailbox.Arm(this, Interval);
        if (session is { Obstacle: null, Current: { } client })
        {
            List<TopicPartition> due =
            [
                .. _unconfirmed.Where(entry => mailbox.Now - entry.Value >= Interval).Select(static entry => entry.Key)
            ];
            ZnodeTree tree = new();
            TreeReader.ReadNodes(client, due.Select(PathOf), tree, problem =>
            {
                if (problem is null && !_isStopped)
                {
                    OnRead(due, tree);
                }
            });
        }
    }

    private static string PathOf(TopicPartition id) => ZnodePaths.PartitionState(id.Topic, id.Partition);

    private void OnRead(List<TopicPartition> ids, ZnodeTree tree)
    {
        ids.FindAll(id => !IsUnwritten(id, tree)).ForEach(id => _unconfirmed.Remove(id));
        if (ids.Exists(_unconfirmed.ContainsKey) && !pause.IsPaused)
        {
            // A failure is retried with the next check.
            pause.Begin(static _ => { });
        }
    }

    private bool IsUnwritten(TopicPartition id, ZnodeTree tree) =>
        FromQuorum(id)?.State is { } state
        && tree.Find(PathOf(id)) is { } node
        && PartitionStateZnode.Decode(node.Path, node.Data).Value is { } stored
        && stored.LeaderEpoch <= state.LeaderEpoch
        && state.Isr.Except(stored.Isr).Any();

    private ReplicaOrder? FromQuorum(TopicPartition id) =>
        orders.Given.GetValueOrDefault(id) is { IsFromKRaft: true } order ? order : null;
}
