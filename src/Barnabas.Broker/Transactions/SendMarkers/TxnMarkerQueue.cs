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
        // Apache Kafka does not keep the order of the request.
        ILookup<long, WriteTxnMarkersResponse.WritableTxnMarkerResult>? results =
            _response?.Markers.ToLookup(static marker => marker.ProducerId);
        foreach ((PendingCompleteTxn pending, List<int> indexes) in _sent)
        {
            foreach (int index in indexes)
            {
                pending.SetResult(
                    index,
                    Find(results?[pending.Transaction.Producer.ProducerId], pending.Transaction.Partitions[index]));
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

    /// <summary>The result of one partition.</summary>
    /// <param name="markers">The results for the producer; null without a response.</param>
    private static ErrorCode Find(
        IEnumerable<WriteTxnMarkersResponse.WritableTxnMarkerResult>? markers, TopicPartition partition)
    {
        foreach (WriteTxnMarkersResponse.WritableTxnMarkerTopicResult topic in
            (markers ?? []).SelectMany(static marker => marker.Topics))
        {
            foreach (WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult result in topic.Partitions)
            {
                if (result.PartitionIndex == partition.Partition && topic.Name == partition.Topic)
                {
                    return (ErrorCode)result.ErrorCode;
                }
            }
        }

        return ErrorCode.NetworkException;
    }
}
