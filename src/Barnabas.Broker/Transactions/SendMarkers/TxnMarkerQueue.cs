using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The markers that are waiting for one leader. On the mailbox of the sender.</summary>
/// <param name="send">Sends a request to the leader; the response is null if it has failed.</param>
internal sealed class TxnMarkerQueue(
    Action<WriteTxnMarkersRequest, IReplyTo<WriteTxnMarkersResponse?>> send, IMailbox mailbox)
    : WorkItem, IReplyTo<WriteTxnMarkersResponse?>
{
    /// <summary>
    /// The maximum number of transactions per request; their markers are appended within a few milliseconds.
    /// </summary>
    private const int TransactionsMax = 1000;

    private readonly Queue<(PendingCompleteTxn Pending, List<int> Indexes)> _waiting = new();
    private readonly List<(PendingCompleteTxn Pending, List<int> Indexes)> _sent = [];
    private readonly HashSet<long> _producers = [];
    private readonly Dictionary<(long Producer, TopicPartition Partition), ErrorCode> _results = [];
    private WriteTxnMarkersResponse? _response;

    /// <param name="indexes">The indexes of the transaction's partitions that the broker leads.</param>
    public void Add(PendingCompleteTxn pending, List<int> indexes)
    {
        _waiting.Enqueue((pending, indexes));
        Send();
    }

    public void Reply(WriteTxnMarkersResponse? response)
    {
        _response = response;
        mailbox.Post(this);
    }

    /// <summary>The response has arrived.</summary>
    public override void Run()
    {
        IndexResults();
        foreach ((PendingCompleteTxn pending, List<int> indexes) in _sent)
        {
            EndedTransaction transaction = pending.Transaction;
            foreach (int index in indexes)
            {
                (long, TopicPartition) key = (transaction.Producer.ProducerId, transaction.Partitions[index]);
                pending.SetResult(index, _results.GetValueOrDefault(key, ErrorCode.NetworkException));
            }
        }

        _sent.Clear();
        _response = null;
        Send();
    }

    /// <summary>
    /// A request has one marker of each producer, because the results name only the producer. A former coordinator that
    /// is in charge again may still have one of an earlier transaction here.
    /// </summary>
    private void Send()
    {
        if (_sent.Count > 0 || _waiting.Count == 0)
        {
            return;
        }

        WriteTxnMarkersRequest request = new();
        _producers.Clear();
        while (request.Markers.Count < TransactionsMax
            && _waiting.TryPeek(out (PendingCompleteTxn Pending, List<int> Indexes) next)
            && _producers.Add(next.Pending.Transaction.Producer.ProducerId))
        {
            _waiting.Dequeue();
            _sent.Add(next);
            request.Markers.Add(Describe(next.Pending.Transaction, next.Indexes));
        }

        send(request, this);
    }

    private static WriteTxnMarkersRequest.WritableTxnMarker Describe(EndedTransaction transaction, List<int> indexes)
    {
        WriteTxnMarkersRequest.WritableTxnMarker marker = new()
        {
            ProducerId = transaction.Producer.ProducerId,
            ProducerEpoch = transaction.Producer.Epoch,
            TransactionResult = transaction.IsCommit,
            CoordinatorEpoch = transaction.CoordinatorEpoch,
            TransactionVersion = (sbyte)transaction.Version,
        };
        foreach (int index in indexes)
        {
            // Partitions are ordered by topic.
            TopicPartition partition = transaction.Partitions[index];
            if (marker.Topics.Count == 0 || marker.Topics[^1].Name != partition.Topic)
            {
                marker.Topics.Add(new() { Name = partition.Topic });
            }

            marker.Topics[^1].PartitionIndexes.Add(partition.Partition);
        }

        return marker;
    }

    /// <summary>Apache Kafka does not keep the order of the request.</summary>
    private void IndexResults()
    {
        _results.Clear();
        _results.TrimExcess(TransactionsMax);
        foreach (WriteTxnMarkersResponse.WritableTxnMarkerResult marker in _response?.Markers ?? [])
        {
            foreach (WriteTxnMarkersResponse.WritableTxnMarkerTopicResult topic in marker.Topics)
            {
                foreach (WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult result in topic.Partitions)
                {
                    TopicPartition partition = new(topic.Name, result.PartitionIndex);
                    _results.TryAdd((marker.ProducerId, partition), (ErrorCode)result.ErrorCode);
                }
            }
        }
    }
}
