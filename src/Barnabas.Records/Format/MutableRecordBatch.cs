using System.Buffers.Binary;
using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>
/// Modifies a batch of magic 2 in place. Base offset and leader epoch are not covered by the checksum; changing
/// anything else recomputes it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct MutableRecordBatch
{
    private readonly Span<byte> _bytes;

    /// <summary>
    /// Takes the bytes of one complete batch of magic 2, as determined by <see cref="RecordBatch.Probe"/>.
    /// </summary>
    public MutableRecordBatch(Span<byte> bytes)
    {
        var view = new RecordBatch(bytes);
        Invariant.That(!view.IsLegacy && bytes.Length >= view.Size);
        _bytes = bytes[..view.Size];
    }

    public RecordBatch View => new(_bytes);

    public void SetBaseOffset(Offset offset) => WriteInt64(RecordBatchLayout.BaseOffset, offset.Value);

    /// <summary>Sets the base offset such that the last record has this offset.</summary>
    public void SetLastOffset(Offset offset) => SetBaseOffset(offset + -View.LastOffsetDelta);

    public void SetPartitionLeaderEpoch(LeaderEpoch epoch) =>
        BinaryPrimitives.WriteInt32BigEndian(_bytes[RecordBatchLayout.PartitionLeaderEpoch..], epoch.Value);

    /// <summary>
    /// Sets the maximum timestamp and the timestamp type. Recomputes the checksum only if something changes.
    /// </summary>
    public void SetMaxTimestamp(TimestampType type, long maxTimestamp)
    {
        RecordBatch view = View;
        if (view.TimestampType == type && view.MaxTimestamp == maxTimestamp)
        {
            return;
        }

        int cleared = view.Attributes & ~RecordBatchLayout.LogAppendTimeFlag;
        SetAttributes(type == TimestampType.LogAppendTime ? cleared | RecordBatchLayout.LogAppendTimeFlag : cleared);
        WriteInt64(RecordBatchLayout.MaxTimestamp, maxTimestamp);
        RenewCrc();
    }

    /// <summary>
    /// Sets the time from which the tombstones of this batch may be removed (KIP-534). It replaces the base timestamp,
    /// so the deltas of the records must be relative to it.
    /// </summary>
    public void SetDeleteHorizon(long deleteHorizonMs)
    {
        SetAttributes((ushort)View.Attributes | RecordBatchLayout.DeleteHorizonFlag);
        WriteInt64(RecordBatchLayout.BaseTimestamp, deleteHorizonMs);
        RenewCrc();
    }

    /// <summary>Sets the producer and the first sequence number, as a client does when it sends the batch.</summary>
    public void SetProducer(ProducerIdAndEpoch producer, int baseSequence, bool transactional)
    {
        int cleared = View.Attributes & ~RecordBatchLayout.TransactionalFlag;
        SetAttributes(transactional ? cleared | RecordBatchLayout.TransactionalFlag : cleared);
        WriteInt64(RecordBatchLayout.ProducerId, producer.ProducerId);
        BinaryPrimitives.WriteInt16BigEndian(_bytes[RecordBatchLayout.ProducerEpoch..], producer.Epoch);
        BinaryPrimitives.WriteInt32BigEndian(_bytes[RecordBatchLayout.BaseSequence..], baseSequence);
        RenewCrc();
    }

    public void RenewCrc() =>
        BinaryPrimitives.WriteUInt32BigEndian(_bytes[RecordBatchLayout.Crc..], View.ComputeCrc());

    private void SetAttributes(int attributes) =>
        BinaryPrimitives.WriteInt16BigEndian(_bytes[RecordBatchLayout.Attributes..], (short)attributes);

    private void WriteInt64(int at, long value) => BinaryPrimitives.WriteInt64BigEndian(_bytes[at..], value);
}
