using System.Runtime.InteropServices;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The state of one assigned partition. Each assignment creates a new object, so a response to a request from before a
/// reassignment is not applied. Guarded by the consumer's lock.
/// </summary>
internal sealed class PartitionState(TopicPartition partition)
{
    public TopicPartition Partition { get; } = partition;

    /// <summary>The offset of the next record for the application; null until it is determined.</summary>
    public long? Position { get; set; }

    /// <summary>
    /// The lowest position since it was last determined: without stored offsets, nothing from here on is processed.
    /// </summary>
    public long FirstPosition { get; private set; }

    /// <summary>
    /// The leader epoch of the record before <see cref="Position"/>; <see cref="LeaderEpoch.None"/> if unknown.
    /// </summary>
    public LeaderEpoch LastEpoch { get; private set; } = LeaderEpoch.None;

    /// <summary>
    /// The epoch of the last leader that had the record before <see cref="Position"/>; -1 for none. A later leader may
    /// lack it (KIP-320).
    /// </summary>
    public int CheckedEpoch { get; set; } = -1;

    /// <summary>
    /// How to determine a missing position; null to use the committed offset, or the reset policy if there is none.
    /// </summary>
    public AutoOffsetReset? Reset { get; set; }

    /// <summary>
    /// How often the position was reset. A lookup from before the last reset does not determine the position.
    /// </summary>
    public int Resets { get; private set; }

    /// <summary>Why the last position was lost; null unless it is being reset against the application's will.</summary>
    public string? ResetReason { get; set; }

    /// <summary>
    /// The id of the topic that <see cref="Position"/> belongs to; zero until a fetch by id has succeeded. Metadata is
    /// not evidence enough, because it may be older than the position.
    /// </summary>
    public Uuid TopicId { get; set; }

    /// <summary>The last end offset reported to the application; -1 for none since a seek.</summary>
    public long ReportedEnd { get; set; } = -1;

    /// <summary>True while a missing position is being looked up.</summary>
    public bool IsSought { get; set; }

    /// <summary>What the application has stored to be committed; null for nothing.</summary>
    public CommittedOffset? Stored { get; set; }

    /// <summary>True if the partition is being revoked: what is stored from now on would not be committed.</summary>
    public bool IsStoredOffsetFinal { get; set; }

    /// <summary>The records that were handled before an earlier one; null if none are tracked.</summary>
    public FinishedAhead? FinishedAhead { get; set; }

    public bool IsPaused { get; set; }

    /// <summary>True while a fetch request that includes this partition is in flight.</summary>
    public bool IsFetching { get; set; }

    /// <summary>The preferred read replica that the leader named (KIP-392); null to fetch from the leader.</summary>
    public int? Follower { get; set; }

    /// <summary>When to ask the leader again for the preferred read replica.</summary>
    public MonotonicTime FollowerUntil { get; set; }

    /// <summary>The end of the backoff after an error; nothing is requested before.</summary>
    public MonotonicTime NotBefore { get; private set; }

    public int Failures { get; private set; }

    /// <summary>True if the last fetch returned no records for this partition.</summary>
    public bool WasEmpty { get; set; }

    /// <summary>Fetched data that is not completely decoded yet; null for none.</summary>
    public FetchedPartition? Fetched { get; set; }

    /// <summary>Decoded records; those before index <see cref="DecodedFrom"/> were already returned.</summary>
    public List<ConsumeResult> Decoded { get; } = [];

    public int DecodedFrom { get; set; }

    /// <summary>The high watermark in the last fetch response; -1 before the first.</summary>
    public long HighWatermark { get; set; } = -1;

    /// <summary>The last stable offset in the last fetch response; -1 before the first.</summary>
    public long LastStableOffset { get; set; } = -1;

    public bool HasBuffered => Fetched is not null || DecodedFrom < Decoded.Count;

    public bool IsFetchable(MonotonicTime now) =>
        Position is not null && !IsPaused && !IsFetching && !HasBuffered && NotBefore <= now;

    /// <summary>Call after an error, so that the next request waits.</summary>
    public void BackOff(ConsumerOptions options, Backoff backoff)
    {
        Failures++;
        NotBefore = options.Time.Monotonic + backoff.Wait(Failures, options.Entropy);
    }

    /// <summary>Ends the backoff.</summary>
    public void Succeeded()
    {
        Failures = 0;
        NotBefore = default;
    }

    /// <summary>Changes the position and discards buffered records.</summary>
    public void MoveTo(long position) => MoveTo(position, LeaderEpoch.None);

    /// <inheritdoc cref="MoveTo(long)"/>
    /// <param name="position">The new position.</param>
    /// <param name="lastEpoch">The leader epoch of the record before it.</param>
    public void MoveTo(long position, LeaderEpoch lastEpoch)
    {
        FirstPosition = Position is null ? position : Math.Min(FirstPosition, position);
        Position = position;
        LastEpoch = lastEpoch;
        CheckedEpoch = -1;
        ResetReason = null;
        ReportedEnd = -1;
        Reset = null;
        WasEmpty = false;
        Succeeded();
        Discard();
    }

    /// <summary>
    /// Changes the position to that of a record that was not handled. Unlike with a seek, what was handled after it is
    /// not forgotten.
    /// </summary>
    public void MoveBack(long position)
    {
        FinishedAhead? finished = FinishedAhead;
        FinishedAhead = null;
        MoveTo(position);
        FinishedAhead = finished;
    }

    /// <summary>
    /// Clears the position, to be determined by <paramref name="reset"/>, and discards buffered records.
    /// </summary>
    public void ResetPosition(AutoOffsetReset? reset)
    {
        Position = null;
        ResetReason = null;
        TopicId = Uuid.Zero;
        Reset = reset;
        Resets++;
        Discard();
    }

    /// <summary>
    /// Takes up to <paramref name="max"/> records. Throws a <see cref="KafkaException"/> for a batch that cannot be
    /// decoded; <paramref name="results"/> then has the records before it.
    /// </summary>
    public void Take(List<ConsumeResult> results, int max)
    {
        // Also after the last record was taken: releases the response now, so that the next fetch can be sent.
        while (max > 0 || (DecodedFrom == Decoded.Count && Fetched is { IsAtEnd: true }))
        {
            if (DecodedFrom == Decoded.Count)
            {
                Decoded.Clear();
                DecodedFrom = 0;
                if (Fetched is null)
                {
                    return;
                }

                if (!Fetched.TryDecodeBatch(Decoded))
                {
                    // Control batches and compacted offsets advance the position without returning records.
                    if (Fetched.NextOffset > Position)
                    {
                        Position = Fetched.NextOffset;
                        LastEpoch = Fetched.LastEpoch;
                    }

                    Fetched.Release();
                    Fetched = null;
                    return;
                }
            }

            int count = Math.Min(max, Decoded.Count - DecodedFrom);
            results.AddRange(CollectionsMarshal.AsSpan(Decoded).Slice(DecodedFrom, count));

            DecodedFrom += count;
            max -= count;
            Position = Decoded[DecodedFrom - 1].Offset.Value + 1;
            LastEpoch = Decoded[DecodedFrom - 1].LeaderEpoch;
        }
    }

    private void Discard()
    {
        Fetched?.Release();
        Fetched = null;
        Decoded.Clear();
        DecodedFrom = 0;
        FinishedAhead?.Discard();
        FinishedAhead = null;
    }
}
