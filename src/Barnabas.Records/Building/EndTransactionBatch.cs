using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>The control batch that commits or aborts a producer's transaction in one partition (KIP-98).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EndTransactionBatch
{
    /// <summary>
    /// Writes the batch with a builder that is free. Empty if it does not fit the builder's limit; valid until the
    /// builder is used again.
    /// </summary>
    /// <param name="type">Abort or Commit.</param>
    /// <param name="coordinatorEpoch">Of the transaction coordinator: a later one fences those before it.</param>
    public static Memory<byte> Write(
        RecordBatchBuilder builder,
        ProducerIdAndEpoch producer,
        ControlRecordType type,
        int coordinatorEpoch,
        long timestamp)
    {
        Invariant.That(type is ControlRecordType.Abort or ControlRecordType.Commit);
        Span<byte> value = stackalloc byte[ControlRecord.EndTransactionSize];
        ControlRecord.WriteEndTransaction(value, coordinatorEpoch);
        builder.Reset(new RecordBatchTemplate { Producer = producer, IsTransactional = true, IsControl = true });
        return builder.TryAppendControl(type, timestamp, value)
            ? builder.Build()
            : Memory<byte>.Empty;
    }
}
