using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The sequence state of an idempotent producer for one partition. Invariants: batches in flight are sorted by sequence
/// and do not overlap; the last one ends at <see cref="Next"/> - 1; all carry <see cref="Producer"/>.
/// </summary>
internal sealed class PartitionSequences(ProducerIdAndEpoch producer)
{
    public ProducerIdAndEpoch Producer { get; set; } = producer;

    /// <summary>The base sequence of the next new batch.</summary>
    public int Next { get; set; }

    /// <summary>The last acknowledged sequence; -1 if there is none.</summary>
    public int LastAcked { get; set; } = -1;

    /// <summary>
    /// The offset of the last acknowledged record; -1 if unknown. Distinguishes a truncated log from lost producer
    /// state.
    /// </summary>
    public long LastAckedOffset { get; set; } = -1;

    /// <summary>
    /// The sequence after the last record of a batch that was sent and then given up. It is unknown whether that batch
    /// was written, so no new batch may be sent until all batches in flight have completed.
    /// </summary>
    public int? Unresolved { get; set; }

    /// <summary>
    /// The base sequence of a batch that the broker rejected and that is not needed. The batches behind it cannot have
    /// been written. They move up as soon as all of them are back in the queue.
    /// </summary>
    public int? Gap { get; set; }

    /// <summary>
    /// Batches that were sent and have not completed, including those waiting for a retry, in sequence order.
    /// </summary>
    public List<ProducerBatch> InFlight { get; } = [];

    /// <summary>True if this is the sequence that the broker expects next.</summary>
    public bool IsNext(int sequence) => sequence == (LastAcked is < 0 or int.MaxValue ? 0 : LastAcked + 1);

    public void Add(ProducerBatch batch)
    {
        int at = InFlight.Count;
        while (at > 0 && SequenceOrder.IsBefore(batch.BaseSequence, InFlight[at - 1].BaseSequence))
        {
            at--;
        }

        InFlight.Insert(at, batch);
    }
}
