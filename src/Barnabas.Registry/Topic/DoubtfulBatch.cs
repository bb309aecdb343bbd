using Barnabas.Records;

namespace Barnabas.Registry;

/// <summary>
/// The last batch of a fetch, if it follows a gap. Compaction leaves gaps, but so does damage that raises the offset of
/// a batch, and the next fetch would then skip the batches in between. A fetch at its last offset tells them apart.
/// </summary>
internal sealed record DoubtfulBatch(long BaseOffset, long LastOffset, uint Crc)
{
    /// <param name="from">The offset at which these batches were fetched.</param>
    public static DoubtfulBatch? Find(ReadOnlySpan<byte> batches, long from)
    {
        DoubtfulBatch? last = null;
        foreach (RecordBatch batch in new RecordBatchIterator(batches))
        {
            last = batch.BaseOffset.Value > from ? Of(batch) : null;
            from = batch.NextOffset.Value;
        }

        return last;
    }

    /// <param name="batches">What a fetch at <see cref="LastOffset"/> has returned.</param>
    public bool IsConfirmedBy(ReadOnlySpan<byte> batches)
    {
        RecordBatchIterator fetched = new(batches);
        return fetched.MoveNext() && Of(fetched.Current) == this && TopicCopy.AreInOrder(batches, out _);
    }

    private static DoubtfulBatch Of(RecordBatch batch) =>
        new(batch.BaseOffset.Value, batch.LastOffset.Value, batch.Crc);
}
