using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Restores the state of the producers and the indexes of aborted transactions, when the segments of a log have been
/// recovered.
/// </summary>
internal sealed class ProducerRecovery(Segment[] segments, Offset logStart, Offset end)
{
    /// <summary>See <see cref="LogOpening.Validated"/>.</summary>
    public required ValidatedPosition? Validated { get; init; }

    /// <summary>From where on the batches were scanned.</summary>
    public required Offset ScannedFrom { get; init; }

    /// <summary>There were transaction markers among the scanned batches.</summary>
    public required bool ScanHasMarkers { get; init; }

    /// <param name="snapshots">The snapshots that were found.</param>
    /// <param name="indexes">The segments with an index of aborted transactions.</param>
    public ProducerState Load(ProducerSnapshots snapshots, HashSet<Offset> indexes)
    {
        var producers = new ProducerState();
        Offset latest = Offset.Min(end, LoadAborted(indexes));
        snapshots.RemoveOutside(logStart, end);
        snapshots.RemoveStray(segments);
        snapshots.LoadLatest(producers, logStart, latest);
        Offset from = producers.MapEndOffset;
        if (producers.Count == 0 && Validated is { HasProducers: false } validated && validated.EndOffset <= latest)
        {
            from = Offset.Max(from, validated.EndOffset);
            producers.ReversibleFrom = from;
        }

        ProducerReplay.Run(segments, producers, from, end);
        producers.MapEndOffset = end;
        if (producers.Count > 0 && from < end)
        {
            // If nothing more is appended, no other snapshot is made, and Apache Kafka believes a clean directory
            // without one.
            snapshots.Prepare(producers);
        }

        // Below the recovery point, indexes are not checked again.
        foreach (Segment segment in segments)
        {
            segment.Aborted?.Sync();
        }

        return producers;
    }

    /// <summary>
    /// Loads the indexes of aborted transactions. Damaged ones are cleared, and must be rebuilt from the returned
    /// offset on.
    /// </summary>
    private Offset LoadAborted(HashSet<Offset> indexes)
    {
        Offset from = ScanHasMarkers ? ScannedFrom : new Offset(long.MaxValue);
        for (int i = 0; i < segments.Length && indexes.Count > 0; i++)
        {
            Segment segment = segments[i];
            if (!indexes.Contains(segment.BaseOffset))
            {
                continue;
            }

            var index = new TransactionIndex(segment.Files, segment.BaseOffset);
            if (index.TryLoad(i + 1 < segments.Length ? segments[i + 1].BaseOffset : end))
            {
                // Those of scanned markers are added again. Earlier ones must stay, because the next start would not
                // notice that they are missing if this one were interrupted.
                index.TruncateTo(ScannedFrom);
            }
            else
            {
                index.Reset();
                from = Offset.Min(from, segment.BaseOffset);
            }

            segment.Aborted = index;
        }

        return from;
    }
}
