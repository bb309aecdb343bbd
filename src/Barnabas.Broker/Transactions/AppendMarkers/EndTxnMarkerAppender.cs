using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Ends transactions in the partitions that this broker leads: appends their markers, and responds when these are
/// replicated. From any thread; the work is done on one mailbox.
/// </summary>
internal sealed class EndTxnMarkerAppender(
    LocalTopics topics,
    LogAppender appender,
    GroupCoordinator groups,
    TimeProvider time,
    IMailbox mailbox,
    TimeSpan timeout)
{
    /// <summary>The size of a marker is 78 bytes.</summary>
    private const int BatchBytesMax = 256;

    private readonly RecordBatchBuilder _builder = new(new CompressionCodecs(), BatchBytesMax);

    /// <summary>The timeout of replication; the response is then REQUEST_TIMED_OUT.</summary>
    public TimeSpan Timeout { get; } = timeout;

    public IMailbox Mailbox { get; } = mailbox;

    public void Append(WriteTxnMarkersRequest request, IReplyTo<WriteTxnMarkersResponse> replyTo) =>
        Mailbox.Post(new DelayedWriteTxnMarkers(this, request, replyTo));

    /// <summary>Appends the marker of one partition. On the mailbox.</summary>
    public void AppendTo(ReplicationWait wait, WriteTxnMarkersRequest.WritableTxnMarker marker)
    {
        bool raisesEpoch = marker.TransactionVersion >= 2;
        ProducerIdAndEpoch producer = new(marker.ProducerId, marker.ProducerEpoch);
        if (topics.Find(wait.Id) is not { IsOnline: true } partition)
        {
            wait.End(ErrorCode.UnknownTopicOrPartition);
        }
        else if (wait.Id.Topic == InternalTopics.ConsumerOffsets && wait.Id.Partition < groups.PartitionCount)
        {
            // The group coordinator must be informed, because it holds the offsets of the transaction.
            groups.EndTransaction(
                wait.Id.Partition,
                producer,
                marker.TransactionResult,
                marker.CoordinatorEpoch,
                raisesEpoch,
                wait);
        }
        else
        {
            Memory<byte> batch = EndTransactionBatch.Write(
                _builder,
                producer,
                marker.TransactionResult ? ControlRecordType.Commit : ControlRecordType.Abort,
                marker.CoordinatorEpoch,
                time.UnixMilliseconds);
            wait.Await(partition, appender.AppendMarker(partition, batch.Span, raisesEpoch));
        }
    }
}
