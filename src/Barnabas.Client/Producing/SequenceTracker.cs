using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The rules of the idempotent producer (KIP-98, KIP-360): assigns sequences to batches, decides when a partition must
/// wait and which errors to retry, and bumps the epoch when sequences must restart. A pure core; not thread-safe.
/// </summary>
/// <remarks>
/// The producer may bump its epoch without asking the broker, because no other producer has its producer id: a batch
/// that may have been written with the old epoch is never sent with the new one, unless the broker has just reported
/// that it did not write it. A transactional producer shares its id with earlier and later instances, so only the
/// coordinator bumps its epoch: an error that requires a new epoch fails the transaction, and the next one starts with
/// a new epoch.
/// </remarks>
internal sealed class SequenceTracker(bool transactional = false)
{
    private readonly Dictionary<TopicPartition, PartitionSequences> _partitions = [];
    private readonly HashSet<TopicPartition> _toRewrite = [];
    private bool _needsNewEpoch;

    /// <summary>
    /// The producer id and epoch for new batches; <see cref="ProducerIdAndEpoch.None"/> until a broker has allocated
    /// one.
    /// </summary>
    public ProducerIdAndEpoch Producer { get; private set; } = ProducerIdAndEpoch.None;

    public bool NeedsProducerId => Producer.IsNone;

    /// <summary>True if the sequences have a gap, so that a new epoch is needed.</summary>
    public bool NeedsEpoch => _needsNewEpoch;

    /// <summary>
    /// True if <see cref="BumpEpochIfNeeded"/> must be called before anything is sent, and has something to bump.
    /// </summary>
    public bool MayBumpEpoch => _needsNewEpoch && !transactional && !NeedsProducerId;

    /// <summary>Called with a new producer id or epoch.</summary>
    public void SetProducer(ProducerIdAndEpoch producer)
    {
        Invariant.That(!producer.IsNone);
        Producer = producer;
        _needsNewEpoch = false;
        foreach (TopicPartition rewritten in _toRewrite)
        {
            Restart(Of(rewritten));
        }

        _toRewrite.Clear();
    }

    /// <summary>
    /// Returns true if this batch, the first in the queue of its partition, may be sent. A retry may be sent only if it
    /// is the oldest batch in flight. A new batch must wait while the outcome of an earlier one is unknown, and while
    /// batches of an older epoch are in flight.
    /// </summary>
    public bool MaySend(ProducerBatch batch)
    {
        if (NeedsProducerId || (_needsNewEpoch && !transactional))
        {
            return false;
        }

        PartitionSequences partition = Of(batch.TopicPartition);
        if (partition.Gap is { } gap && !TryCloseGap(partition, gap))
        {
            return false;
        }

        if (batch.HasSequence)
        {
            // A retry is sent alone: behind another unacknowledged batch it would only be rejected again.
            return partition.InFlight[0] == batch;
        }

        if (partition.InFlight.Count == 0)
        {
            return partition.Unresolved is null;
        }

        // A broker without state for this producer accepts any sequence as the first. If several batches were in flight
        // and only the first was rejected, a later one would be written before it. So the first batch is sent alone.
        return partition.Unresolved is null && partition.Producer == Producer && partition.LastAcked >= 0;
    }

    /// <summary>Assigns producer id, epoch and sequence to a batch that is sent for the first time.</summary>
    public void Stamp(ProducerBatch batch)
    {
        if (batch.HasSequence)
        {
            return;
        }

        PartitionSequences partition = Of(batch.TopicPartition);
        if (partition.Producer != Producer)
        {
            Invariant.That(partition.InFlight.Count == 0);
            partition.Producer = Producer;
            partition.Next = 0;
            partition.LastAcked = -1;
        }

        batch.Stamp(Producer, partition.Next, transactional);
        partition.Next = SequenceOrder.Add(partition.Next, batch.RecordCount);
        partition.Add(batch);
    }

    /// <summary>Replaces a split batch by its parts, which together keep its sequences.</summary>
    public void Replaced(ProducerBatch batch, IReadOnlyList<ProducerBatch> parts)
    {
        PartitionSequences partition = Of(batch.TopicPartition);
        partition.InFlight.Remove(batch);
        int sequence = batch.BaseSequence;
        foreach (ProducerBatch part in parts)
        {
            part.Stamp(batch.Producer, sequence, transactional);
            sequence = SequenceOrder.Add(sequence, part.RecordCount);
            partition.Add(part);
        }
    }

    public void Acked(ProducerBatch batch, long lastOffset)
    {
        PartitionSequences partition = Of(batch.TopicPartition);
        partition.InFlight.Remove(batch);
        if (batch.Producer != partition.Producer)
        {
            return;
        }

        if (batch.ResponseIsOutdated)
        {
            // It was written with the old epoch, so its sequences are missing in the new one.
            RequireNewEpoch(batch.TopicPartition);
            return;
        }

        if (IsBehindGap(batch))
        {
            // The broker had forgotten this producer, and accepts any sequence as the first.
            partition.Gap = null;
        }

        int last = batch.LastSequence;
        if (partition.LastAcked < 0 || SequenceOrder.IsBefore(partition.LastAcked, last))
        {
            partition.LastAcked = last;
        }

        partition.LastAckedOffset = Math.Max(partition.LastAckedOffset, lastOffset);
        Resolve(batch.TopicPartition, partition);
    }

    /// <summary>Returns true if a batch with this error must be sent again. May request a new epoch.</summary>
    public bool ShouldRetry(ProducerBatch batch, ErrorCode error, long logStartOffset)
    {
        PartitionSequences partition = Of(batch.TopicPartition);
        bool aboutState = error is ErrorCode.UnknownProducerId or ErrorCode.OutOfOrderSequenceNumber;
        if (aboutState && batch.ResponseIsOutdated)
        {
            // The error refers to the old epoch; the batch has not been sent with the new one yet.
            return true;
        }

        switch (error)
        {
            case ErrorCode.UnknownProducerId:
                // The broker lost its state for this producer together with the records it was built from. If the last
                // acknowledged record has been deleted as well, nothing is lost. In any case a new epoch starts new
                // state.
                if (logStartOffset >= 0)
                {
                    RequireNewEpoch(batch.TopicPartition);
                }

                return !transactional;

            case ErrorCode.OutOfOrderSequenceNumber:
                // An earlier batch in flight that failed explains this error: retry after it. The oldest batch in
                // flight should have been next, and an unresolved batch may have left a gap: both need a new epoch.
                if (partition.Unresolved is not null || partition.InFlight[0] == batch)
                {
                    RequireNewEpoch(batch.TopicPartition);
                    return !transactional;
                }

                return true;

            default:
                return error.IsRetriable();
        }
    }

    /// <summary>
    /// Called when a batch has failed permanently. <paramref name="notWritten"/>: the broker rejected it, so its
    /// sequences are a gap that only a new epoch closes. Otherwise it may have been written, and the partition waits
    /// until that is known.
    /// </summary>
    public void Failed(ProducerBatch batch, bool notWritten)
    {
        if (!batch.HasSequence)
        {
            return;
        }

        PartitionSequences partition = Of(batch.TopicPartition);
        partition.InFlight.Remove(batch);
        if (batch.Producer != partition.Producer)
        {
            return;
        }

        if (notWritten)
        {
            RequireNewEpoch(batch.TopicPartition);
            return;
        }

        int next = SequenceOrder.Add(batch.BaseSequence, batch.RecordCount);
        if (partition.Unresolved is not { } known || SequenceOrder.IsBefore(known, next))
        {
            partition.Unresolved = next;
        }

        Resolve(batch.TopicPartition, partition);
    }

    /// <summary>
    /// Called when the broker has rejected a batch without which the transaction continues, so that the epoch must stay
    /// the same: the batches behind it take over its sequences.
    /// </summary>
    public void Rejected(ProducerBatch batch)
    {
        PartitionSequences partition = Of(batch.TopicPartition);
        partition.InFlight.Remove(batch);
        if (partition.Gap is not { } known || SequenceOrder.IsBefore(batch.BaseSequence, known))
        {
            partition.Gap = batch.BaseSequence;
        }

        Resolve(batch.TopicPartition, partition);
    }

    /// <summary>
    /// Returns true if a batch was sent behind a rejected one, which explains an error about its sequence.
    /// </summary>
    public bool IsBehindGap(ProducerBatch batch) =>
        Of(batch.TopicPartition).Gap is { } gap && SequenceOrder.IsBefore(gap, batch.BaseSequence);

    /// <summary>
    /// Bumps the epoch if that was requested. Returns true if a new producer id is needed instead, because the epoch
    /// has reached its maximum.
    /// </summary>
    public bool BumpEpochIfNeeded()
    {
        if (!MayBumpEpoch)
        {
            return false;
        }

        if (Producer.Epoch == short.MaxValue)
        {
            _needsNewEpoch = false;
            Producer = ProducerIdAndEpoch.None;
            return true;
        }

        SetProducer(Producer with { Epoch = (short)(Producer.Epoch + 1) });
        return false;
    }

    // Assigns the new epoch to all batches in flight, with sequences from 0 in the same order.
    private void Restart(PartitionSequences partition)
    {
        partition.Producer = Producer;
        partition.Next = 0;
        partition.LastAcked = -1;
        partition.Unresolved = null;
        partition.Gap = null;
        foreach (ProducerBatch batch in partition.InFlight)
        {
            batch.Stamp(Producer, partition.Next, transactional);
            partition.Next = SequenceOrder.Add(partition.Next, batch.RecordCount);
        }
    }

    // A batch in a request keeps its sequences until the response, which refers to them.
    private bool TryCloseGap(PartitionSequences partition, int gap)
    {
        if (partition.InFlight.Exists(static batch => !batch.IsQueued))
        {
            return false;
        }

        partition.Gap = null;
        partition.Next = gap;
        foreach (ProducerBatch batch in partition.InFlight)
        {
            if (!SequenceOrder.IsBefore(batch.BaseSequence, gap))
            {
                batch.Stamp(partition.Producer, partition.Next, transactional);
                partition.Next = SequenceOrder.Add(partition.Next, batch.RecordCount);
            }
        }

        return true;
    }

    private void Resolve(TopicPartition name, PartitionSequences partition)
    {
        if (partition.Unresolved is not { } next || partition.InFlight.Count > 0)
        {
            return;
        }

        if (partition.IsNext(next))
        {
            partition.Unresolved = null;
        }
        else
        {
            RequireNewEpoch(name);
        }
    }

    private void RequireNewEpoch(TopicPartition partition)
    {
        _needsNewEpoch = true;
        _toRewrite.Add(partition);
    }

    private PartitionSequences Of(TopicPartition name)
    {
        if (!_partitions.TryGetValue(name, out PartitionSequences? partition))
        {
            _partitions.Add(name, partition = new PartitionSequences(Producer));
        }

        return partition;
    }
}
