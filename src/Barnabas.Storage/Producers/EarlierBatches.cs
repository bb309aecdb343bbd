using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage;

/// <summary>
/// A snapshot has only the last batch of each producer, but up to five may be sent again after a restart or a change of
/// leader. Apache Kafka answers the earlier ones with OUT_OF_ORDER_SEQUENCE_NUMBER, after which clients give up or
/// write them a second time. Here they are looked up in the log, when such a retry arrives (I-29).
/// </summary>
/// <remarks>May wait for the device, at most four times for each producer of a snapshot.</remarks>
internal static class EarlierBatches
{
    // Batches that were in flight together are close to each other, so the search is widened step by step.
    private const int BytesFirst = 64 * 1024;
    private const int BytesMax = 16 * 1024 * 1024;
    private const int SegmentsMax = 16;

    /// <summary>
    /// Adds the batches before its oldest known one to the state of a producer, if <paramref name="retry"/> may be one
    /// of them. True if they were searched. Throws <see cref="DiskException"/> and then changes nothing.
    /// </summary>
    /// <param name="gate">Taken before and after the search, but not during it.</param>
    public static bool TryRecall(LogContents contents, Lock gate, RecordBatch retry)
    {
        ProducerIdAndEpoch producer = retry.Producer;
        int sequence = retry.BaseSequence;
        ProducerStateEntry? entry;
        BatchMetadata oldest;
        int places;
        int resets;
        lock (gate)
        {
            entry = contents.Producers.Find(producer.ProducerId);
            if (entry is null || !entry.MayHaveLost(producer.Epoch, sequence))
            {
                return false;
            }

            (oldest, places, resets) = (entry.Oldest, entry.FreePlaces, contents.Producers.Resets);
        }

        List<BatchMetadata> found = [];
        bool hasRetry = false;
        for (int bytes = BytesFirst; bytes <= BytesMax && !hasRetry && found.Count < places; bytes *= 16)
        {
            found = FindBefore(contents.Segments.All, new Offset(oldest.FirstOffset), bytes, producer);
            hasRetry = Contains(found, sequence);
        }

        lock (gate)
        {
            if (resets == contents.Producers.Resets
                && entry.MayHaveLost(producer.Epoch, sequence)
                && oldest == entry.Oldest)
            {
                entry.Prepend(found, mayLackMore: hasRetry);
            }
        }

        return true;
    }

    private static bool Contains(List<BatchMetadata> batches, int sequence) =>
        batches.Exists(batch => batch.FirstSequence == sequence);

    /// <summary>The last batches of a producer in about so many bytes before an offset, oldest first.</summary>
    private static List<BatchMetadata> FindBefore(
        Segment[] segments, Offset limit, int bytes, ProducerIdAndEpoch producer)
    {
        List<BatchMetadata> found = [];
        byte[] buffer = new byte[BytesFirst];
        int last = SegmentStore.Floor(segments, limit);
        for (int i = last; i >= 0 && i > last - SegmentsMax && bytes > 0; i--)
        {
            Segment segment = segments[i];
            OffsetIndex index = segment.Indexes.Offsets;
            int end = i == last ? index.Lookup(limit - segment.BaseOffset) : segment.Size;
            int start = index.Floor(Math.Max(0, end - bytes), out _);
            bytes -= end - start;
            using FileUse use = segment.UseFile();
            found.InsertRange(0, Scan(new BatchScanner(use.File, buffer, start, segment.Size), limit, producer));
        }

        return found;
    }

    private static Queue<BatchMetadata> Scan(BatchScanner scanner, Offset limit, ProducerIdAndEpoch producer)
    {
        Queue<BatchMetadata> found = new();
        while (scanner.MoveNext() && scanner.Current.BaseOffset < limit)
        {
            RecordBatch batch = scanner.Current;
            if (batch.Magic == RecordBatch.CurrentMagic && batch.Producer == producer && !batch.IsControl)
            {
                found.Enqueue(BatchMetadata.Of(batch));
                if (found.Count > ProducerStateEntry.BatchesRetained)
                {
                    found.Dequeue();
                }
            }
        }

        return found;
    }
}
