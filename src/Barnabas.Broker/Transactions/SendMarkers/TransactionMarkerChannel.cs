using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Sends the markers of ended transactions to the leaders of their partitions. There is one request per leader at a
/// time; markers that are added meanwhile are sent with the next one. On one mailbox.
/// </summary>
/// <param name="local">Takes the markers for the partitions that this broker leads.</param>
internal sealed class TransactionMarkerChannel(
    ClusterView cluster, EndTxnMarkerAppender local, InterBrokerChannels brokers, IMailbox mailbox)
{
    private readonly Dictionary<BrokerId, TxnMarkerQueue> _queues = [];

    // The partitions of the transaction that is being enqueued, by leader.
    private readonly Dictionary<BrokerId, List<int>> _indexes = [];

    /// <summary>
    /// The result contains an error code per partition, in their order. Partitions that no longer exist need no marker;
    /// those without a leader must be retried later. From any thread.
    /// </summary>
    public void Send(EndedTransaction transaction, IReplyTo<ErrorCode[]> replyTo) =>
        mailbox.Post(new EnqueueItem(this, transaction, replyTo));

    private void Enqueue(EndedTransaction transaction, IReplyTo<ErrorCode[]> replyTo)
    {
        string[] unreadable = cluster.UnreadableTopics;
        bool mayLackTopics = cluster.MayLackTopics;
        MetadataImage image = cluster.Image;
        PendingCompleteTxn pending = new(transaction, replyTo);
        _indexes.Clear();
        for (int i = 0; i < transaction.Partitions.Count; i++)
        {
            TopicPartition partition = transaction.Partitions[i];
            if (!image.Topics.TryGet(partition.Topic, out TopicImage? topic)
                || !topic.TryGetPartition(partition.Partition, out PartitionImage? state))
            {
                bool mayExist = mayLackTopics || Array.IndexOf(unreadable, partition.Topic) >= 0;
                pending.SetResult(i, mayExist ? ErrorCode.LeaderNotAvailable : ErrorCode.None);
            }
            else if (!ClusterView.IsAlive(image, state.Leader))
            {
                pending.SetResult(i, ErrorCode.LeaderNotAvailable);
            }
            else if (_indexes.TryGetValue(state.Leader, out List<int>? known))
            {
                known.Add(i);
            }
            else
            {
                _indexes.Add(state.Leader, [i]);
            }
        }

        foreach ((BrokerId leader, List<int> at) in _indexes)
        {
            QueueOf(leader).Add(pending, at);
        }

        pending.OnQueued();
    }

    private TxnMarkerQueue QueueOf(BrokerId leader)
    {
        if (!_queues.TryGetValue(leader, out TxnMarkerQueue? queue))
        {
            queue = NewQueue(leader);
            _queues.Add(leader, queue);
        }

        return queue;
    }

    private TxnMarkerQueue NewQueue(BrokerId leader) =>
        new((request, replyTo) => SendTo(leader, request, replyTo), mailbox);

    private void SendTo(BrokerId leader, WriteTxnMarkersRequest request, IReplyTo<WriteTxnMarkersResponse?> replyTo)
    {
        if (leader == cluster.Self)
        {
            local.Append(request, replyTo);
        }
        else if (request.Markers.Exists(static marker => marker.TransactionVersion < 2))
        {
            // An abandoned request can still arrive, when that broker leads again. A marker that does not raise the
            // epoch would then end the producer's next transaction.
            brokers.Send(leader, request, replyTo);
        }
        else
        {
            IEnumerable<TopicPartition> partitions = request.Markers
                .SelectMany(static marker => marker.Topics)
                .SelectMany(static topic => topic.PartitionIndexes.Select(i => new TopicPartition(topic.Name, i)));
            brokers.Send(leader, request, replyTo, partitions);
        }
    }

    private sealed class EnqueueItem(
        TransactionMarkerChannel channel, EndedTransaction transaction, IReplyTo<ErrorCode[]> replyTo) : WorkItem
    {
        public override void Run() => channel.Enqueue(transaction, replyTo);
    }
}
