using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>The header fields of a batch to be built. The default is that of a producer without idempotence.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RecordBatchTemplate()
{
    public Offset BaseOffset { get; init; } = Offset.Zero;

    public LeaderEpoch PartitionLeaderEpoch { get; init; } = LeaderEpoch.None;

    public CompressionType Compression { get; init; } = CompressionType.None;

    /// <summary>In the codec's own scale; null for Kafka's default.</summary>
    public int? CompressionLevel { get; init; }

    /// <summary>If set, the timestamp of all records of the batch (log append time).</summary>
    public long? LogAppendTime { get; init; }

    public ProducerIdAndEpoch Producer { get; init; } = ProducerIdAndEpoch.None;

    public int BaseSequence { get; init; } = RecordBatch.NoSequence;

    public bool IsTransactional { get; init; }

    public bool IsControl { get; init; }

    /// <summary>Set by the log cleaner only (KIP-534).</summary>
    public long? DeleteHorizonMs { get; init; }
}
