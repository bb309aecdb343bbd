using Barnabas.Records;

namespace Barnabas.Registry;

/// <summary>
/// The last batch of a fetch, if it follows a gap. Compaction leaves gaps, but so does damage that raises the offset of
/// a batch, and the next fetch would then skip the batches in between. A fetch at its last offset tells them apart.
/// </summary>
/// <param name="Position">The size of the batches before it in the fetch.</param>
internal sealed record DoubtfulBatch(int Position, long BaseOffset, long LastOffset, uint Crc)
{
    /// <param name="from">The offset at which these batches were fetched.</param>
    public static DoubtfulBatch? Find(ReadOnlySpan<byte> batches, long from)
    {
        DoubtfulBatch? last = null;
        RecordBatchIterator fetched = new(batches);
        while (fetched.MoveNext())
        {
            last = fetched.Current.BaseOffset.Value > from ? Of(fetched) : null;
            from = fetched.Current.NextOffset.Value;
        }

        return last;
    }

    /// <param name="batches">What a fetch at <see cref="LastOffset"/> has returned.</param>
    public bool IsConfirmedBy(ReadOnlySpan<byte> batches)
    {
        RecordBatchIterator fetched = new(batches);
        return fetched.MoveNext() && Of(fetched) == this && TopicCopy.AreInOrder(batches, out _);
    }

    private static DoubtfulBatch Of(RecordBatchIterator fetched) =>
        new(fetched.Position, fetched.Current.BaseOffset.Value, fetched.Current.LastOffset.Value, fetched.Current.Crc);
}
