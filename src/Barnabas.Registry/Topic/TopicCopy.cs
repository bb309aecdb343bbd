using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Registry;

/// <summary>The state after a committed prefix of the topic, and where that prefix ends.</summary>
/// <param name="topicId">The default while there is no topic.</param>
internal sealed class TopicCopy(Uuid topicId, long startOffset)
{
    /// <summary>Shared by all brokers, and far above the ids that a controller gives out.</summary>
    public static readonly ProducerIdAndEpoch Producer = new(0x5343_4845_4D41_5300, 0);

    private const int WarningsMax = 100;

    private int _skipped;
    private int _settledRevocations;

    public RegistryState State { get; } = new();

    /// <summary><see cref="RegistryState.Revocations"/> at the end of the last batch. From any thread.</summary>
    public int SettledRevocations => Volatile.Read(ref _settledRevocations);

    public Uuid TopicId => topicId;

    public long NextOffset { get; private set; } = startOffset;

    /// <summary>The leader epoch of the last batch.</summary>
    public LeaderEpoch LastEpoch { get; private set; } = LeaderEpoch.None;

    /// <summary>The epoch of the latest leader that is known to have this prefix.</summary>
    public LeaderEpoch ConfirmedEpoch { get; set; } = LeaderEpoch.None;

    /// <summary>The epoch of the leader from which it was first read.</summary>
    public LeaderEpoch FirstEpoch { get; init; } = LeaderEpoch.None;

    /// <summary>The last writer had other records. Before the end of the topic, compaction can cause that.</summary>
    public bool DiffersFromWriter => State.Digest.Differs(NextOffset);

    public int NextSequence { get; private set; }

    /// <summary>Gets the first sequence number and the marker of each batch that still has its marker.</summary>
    public Action<int, byte[]>? MarkerRead { get; set; }

    /// <summary>Stops at a damaged batch and returns false, because the ids in it would be given out again.</summary>
    /// <param name="aborted">As the fetch lists them. Each is removed at its end.</param>
    public bool TryReplay(
        ReadOnlySpan<byte> batches,
        List<FetchResponse.AbortedTransaction> aborted,
        CompressionCodecs codecs,
        Action<string> warn)
    {
        if (!AreInOrder(batches, out bool endsMalformed))
        {
            return false;
        }

        RecordScratch scratch = new();
        foreach (RecordBatch batch in new RecordBatchIterator(batches))
        {
            if (batch.NextOffset.Value <= NextOffset)
            {
                continue;
            }

            bool isIgnored = IsAborted(batch, aborted) || batch.IsControl;
            if (!batch.IsCrcValid()
                || (!isIgnored && !Replay(batch, scratch.Read(batch, codecs, DecompressionLimit.Default), warn)))
            {
                return false;
            }

            (NextOffset, LastEpoch) = (batch.NextOffset.Value, batch.PartitionLeaderEpoch);
            if (batch.Producer == Producer)
            {
                NextSequence = RecordBatch.AddToSequence(batch.LastSequence, 1);
            }
        }

        return !endsMalformed;
    }

    /// <summary>No checksum covers a batch's offset, length and magic. A wrong offset would hide batches.</summary>
    public static bool AreInOrder(ReadOnlySpan<byte> bytes, out bool endsMalformed)
    {
        RecordBatchIterator batches = new(bytes);
        bool areInOrder = true;
        for (long end = long.MinValue; batches.MoveNext(); end = batches.Current.NextOffset.Value)
        {
            areInOrder &= batches.Current.NextOffset.Value > end;
        }

        endsMalformed = batches.End is BatchFrame.BadLength or BatchFrame.BadMagic;
        return areInOrder;
    }

    private static bool IsAborted(RecordBatch batch, List<FetchResponse.AbortedTransaction> aborted)
    {
        if (!batch.IsTransactional)
        {
            return false;
        }

        (long producer, long last) = (batch.Producer.ProducerId, batch.LastOffset.Value);
        return batch.IsControl ? aborted.RemoveAll(HasBegun) > 0 : aborted.Exists(HasBegun);

        bool HasBegun(FetchResponse.AbortedTransaction one) => one.ProducerId == producer && one.FirstOffset <= last;
    }

    private bool Replay(RecordBatch batch, RecordReader records, Action<string> warn)
    {
        while (records.MoveNext())
        {
            byte[]? value = records.Current.Value.ToArray();
            try
            {
                State.Replay(new RegistryRecord(records.Current.Key.ToArray() ?? [], value), records.Offset.Value);
            }
            catch (RegistryException failure)
            {
                if (_skipped++ < WarningsMax)
                {
                    warn($"The schema registry skips the record at offset {records.Offset} of its topic until a "
                        + $"corrected record or a tombstone with the same key follows: {failure.Message}");
                }
            }

            if (batch.Producer == Producer && records.Offset == batch.LastOffset && value is not null)
            {
                MarkerRead?.Invoke(batch.BaseSequence, value);
            }
        }

        Volatile.Write(ref _settledRevocations, State.Revocations);
        return records.Fault == RecordFault.None;
    }
}
