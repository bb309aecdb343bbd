using Barnabas.Records;

namespace Barnabas.Storage;

/// <summary>A previous batch of a producer, kept to detect duplicates.</summary>
internal readonly record struct BatchMetadata(int LastSequence, long LastOffset, int OffsetDelta, long Timestamp)
{
    /// <summary>Sequence numbers wrap around from 2^31-1 to 0.</summary>
    public int FirstSequence => (LastSequence - OffsetDelta) & int.MaxValue;

    public long FirstOffset => LastOffset - OffsetDelta;

    public static BatchMetadata Of(RecordBatch batch) =>
        new(batch.LastSequence, batch.LastOffset.Value, batch.LastOffsetDelta, batch.MaxTimestamp);
}
