using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// The delivery state of one partition for one share group (KIP-932), on the leader of the partition. A pure core: it
/// takes the time and the log's contents as input, and returns the state to persist. Not thread-safe.
/// </summary>
/// <remarks>
/// An offset is held by at most one member (I-105). An acknowledgement takes effect when it is stored, and not at all
/// if that fails (I-106). Timeouts, closed sessions and skipped offsets take effect at once and are stored afterwards.
/// At most one write is in flight; it contains all that has changed since the one before began.
/// </remarks>
public sealed class SharePartition
{
    /// <summary>
    /// Only acknowledgements that alternate within a huge batch of the log can make so many ranges; they are refused.
    /// </summary>
    public const int RangesMax = 1 << 17;

    /// <summary>Delivery goes on past this many ranges: waiting dead letters, and complete ones between.</summary>
    public const int PassedRangesMax = 4096;

    private const int SplitOneByOneMax = 16;

    private long _storedStart;
    private long _writtenStart;
    private long _windowStart;
    private bool _hasChanges;

    /// <param name="isStored">False if the start offset was just chosen; it is then the first thing to write.</param>
    /// <param name="stored">In order, and without overlaps.</param>
    public SharePartition(
        SharePartitionConfig config, long startOffset, bool isStored, IReadOnlyList<ShareStateBatch> stored)
    {
        Config = config;
        Ranges = new InFlightRanges(startOffset);
        _storedStart = isStored ? startOffset : -1;
        foreach (ShareStateBatch batch in stored)
        {
            Load(batch.FirstOffset - 1, DeliveryState.Available, 0);
            Load(
                batch.LastOffset,
                batch.State == DeliveryState.Acquired ? DeliveryState.Available : batch.State,
                batch.DeliveryCount);
        }

        Settle();
    }

    /// <summary>A change applies to what happens from then on.</summary>
    public SharePartitionConfig Config { get; set; }

    /// <summary>Gets the number of records that are lost to the group. It must not use this object.</summary>
    public Action<ShareLoss, long>? Lost { get; init; }

    /// <summary>Delivery is complete for all offsets below.</summary>
    public long StartOffset => Ranges.Start;

    /// <summary>The start offset of the last successful write; -1 before the first.</summary>
    public long StoredStartOffset => _storedStart;

    /// <summary>Exclusive: nothing from here on has been delivered.</summary>
    public long EndOffset => Ranges.End;

    public int RangeCount => Ranges.Count;

    /// <summary>The lowest offset that is available.</summary>
    public long NextFetchOffset { get; private set; }

    /// <summary>
    /// False while too many records are in flight, and until a start offset is stored: the next leader would choose
    /// another one, and skip the records in between.
    /// </summary>
    public bool CanAcquire => _storedStart >= 0 && (NextFetchOffset < EndOffset || Room > 0);

    /// <summary>True if no new records are delivered until the dead-letter topic has taken some.</summary>
    public bool IsBlockedByDeadLetters =>
        Room <= 0 && Ranges.Count > PassedRangesMax && Ranges.All[PassedRangesMax].First == _windowStart;

    public bool IsWriting { get; private set; }

    /// <summary>True if something has to be stored that is not part of the write in flight.</summary>
    public bool NeedsWrite => _hasChanges || StartOffset > (IsWriting ? _writtenStart : _storedStart);

    /// <summary>True if records are archiving; see <see cref="ListDeadLetters"/>.</summary>
    public bool HasDeadLetters { get; private set; }

    /// <summary>True if all is stored and no member holds anything, so that this object can be dropped.</summary>
    public bool IsIdle => !IsWriting && !NeedsWrite && !HasDeadLetters && NextLockExpiry == MonotonicTime.Never;

    /// <summary><see cref="MonotonicTime.Never"/> if no records are held.</summary>
    public MonotonicTime NextLockExpiry
    {
        get
        {
            MonotonicTime next = MonotonicTime.Never;
            foreach (ref readonly InFlightRange range in Ranges.All)
            {
                next = range.IsHeld && range.LockExpiry < next ? range.LockExpiry : next;
            }

            return next;
        }
    }

    internal InFlightRanges Ranges { get; }

    /// <summary>
    /// How many more offsets may be in flight. They count from the first one that still needs a member, so that
    /// records which wait for the dead-letter topic do not stop the others.
    /// </summary>
    internal long Room => Config.InFlightMax - (EndOffset - Math.Max(StartOffset, _windowStart));

    /// <summary>Only if <see cref="CanAcquire"/>.</summary>
    /// <param name="acquired">The acquired offsets are added to it, in order.</param>
    public ShareAcquisition BeginAcquisition(in AcquireTerms terms, MonotonicTime now, List<AcquiredRange> acquired)
    {
        Invariant.That(CanAcquire);
        return new ShareAcquisition(this, in terms, now, acquired);
    }

    /// <summary>Applies all acknowledgements or none. Those below the start offset are ignored, as in Kafka.</summary>
    /// <param name="ranges">In ascending order.</param>
    public AcknowledgeResult Acknowledge(string member, ReadOnlySpan<AcknowledgedRange> ranges, MonotonicTime now)
    {
        if (Check(member, ranges) is { Error: not ErrorCode.None } refusal)
        {
            return refusal;
        }

        if (ranges.Length > SplitOneByOneMax)
        {
            Ranges.SplitAround(ranges);
        }

        bool awaitsWrite = false;
        foreach (AcknowledgedRange requested in ranges)
        {
            // The start offset may have passed these offsets in memory only.
            awaitsWrite |= requested.Type != ShareAcknowledgeType.Renew && requested.Last >= _storedStart;
            foreach (ref InFlightRange range in Ranges.Isolate(requested.First, requested.Last))
            {
                if (requested.Type == ShareAcknowledgeType.Renew)
                {
                    range.LockExpiry = now + Config.LockDuration;
                }
                else
                {
                    range.Outcome = OutcomeOf(requested.Type, range.DeliveryCount);
                    range.Stage = OutcomeStage.Waiting;
                    range.IsRejected = requested.Type == ShareAcknowledgeType.Reject;
                }
            }
        }

        _hasChanges |= awaitsWrite;
        return new AcknowledgeResult(ErrorCode.None, null, awaitsWrite);
    }

    /// <summary>Releases all that a member holds, because its session has ended.</summary>
    public void Release(string member)
    {
        foreach (ref InFlightRange range in Ranges.All)
        {
            if (range.IsHeld && range.Member == member)
            {
                Unlock(ref range);
            }
        }

        Settle();
    }

    /// <summary>Releases the records whose locks have expired, and returns their number.</summary>
    public long ExpireLocks(MonotonicTime now)
    {
        long expired = 0;
        foreach (ref InFlightRange range in Ranges.All)
        {
            if (range.IsHeld && range.LockExpiry <= now)
            {
                expired += range.Length;
                Unlock(ref range);
            }
        }

        Settle();
        return expired;
    }

    /// <summary>
    /// Returns the next write. Its start offset is the one that holds once it has succeeded, so that it needs no
    /// batches if records are accepted in order.
    /// </summary>
    public ShareStateUpdate BeginWrite(int stateEpoch, int leaderEpoch)
    {
        Invariant.That(!IsWriting);
        List<ShareStateBatch>? batches = null;
        long start = StartOffset;
        long complete = 0;
        foreach (ref InFlightRange range in Ranges.All)
        {
            ShareStateBatch stored = range.Stored;
            bool hasChanged = range.IsDirty || range.Stage == OutcomeStage.Waiting;
            range.IsDirty = false;
            range.Stage = range.Stage == OutcomeStage.Waiting ? OutcomeStage.Writing : OutcomeStage.None;
            bool isComplete = InFlightRange.IsTerminal(stored.State);
            if (isComplete && range.First == start)
            {
                start = range.Last + 1;
                continue;
            }

            complete += isComplete ? range.Length : 0;
            if (hasChanged && stored is not { State: DeliveryState.Available, DeliveryCount: 0 })
            {
                Append(batches ??= [], stored);
            }
        }

        (IsWriting, _hasChanges, _writtenStart) = (true, false, start);
        return new ShareStateUpdate(
            stateEpoch, leaderEpoch, start, (int)Math.Min(complete, int.MaxValue), batches?.ToArray() ?? []);
    }

    /// <summary>
    /// Applies the acknowledgements of the write in flight, or rolls them back. A failed write may have been stored
    /// anyway, so the next one contains the whole state.
    /// </summary>
    public void EndWrite(bool hasSucceeded)
    {
        Invariant.That(IsWriting);
        IsWriting = false;
        _storedStart = hasSucceeded ? _writtenStart : _storedStart;
        _hasChanges |= !hasSucceeded;
        foreach (ref InFlightRange range in Ranges.All)
        {
            range.IsDirty |= !hasSucceeded;
            if (range.Stage == OutcomeStage.Writing && hasSucceeded)
            {
                range.Become(range.Outcome);
                CountIfDropped(in range);
            }
            else if (range.Stage == OutcomeStage.Writing)
            {
                (range.Stage, range.IsRejected) = (OutcomeStage.None, false);
            }
        }

        Settle();
    }

    /// <summary>How many offsets below this one still wait for a delivery.</summary>
    internal long CountAvailableBelow(long end)
    {
        long count = Math.Max(0, end - EndOffset);
        foreach (ref readonly InFlightRange range in Ranges.All)
        {
            count += range.State == DeliveryState.Available ? Math.Clamp(end - range.First, 0, range.Length) : 0;
        }

        return count;
    }

    /// <summary>The offsets that are archiving, in order.</summary>
    public List<DeadLetterRange> ListDeadLetters()
    {
        List<DeadLetterRange> due = [];
        foreach (ref readonly InFlightRange range in Ranges.All)
        {
            if (range.State == DeliveryState.Archiving)
            {
                due.Add(new DeadLetterRange(range.First, range.Last, range.DeliveryCount, range.IsRejected));
            }
        }

        return due;
    }

    /// <summary>Archives offsets of <see cref="ListDeadLetters"/>, when the dead-letter topic has them.</summary>
    public void Archive(IReadOnlyList<DeadLetterRange> done)
    {
        foreach (DeadLetterRange sent in done)
        {
            Archive(sent.First, sent.Last, DeliveryState.Archiving);
        }

        Settle();
    }

    /// <summary>Archives those of the offsets that are available or not in flight yet.</summary>
    internal void Skip(long first, long last)
    {
        Archive(first, last, DeliveryState.Available);
        if (last >= EndOffset)
        {
            Ranges.Add(new InFlightRange
            {
                First = EndOffset,
                Last = last,
                State = DeliveryState.Archived,
                IsDirty = true,
            });
            _hasChanges = true;
        }

        if (Ranges.All is [{ IsComplete: true }, ..])
        {
            _hasChanges |= Ranges.Compact();
        }
    }

    internal void FindNextFetchOffset()
    {
        (NextFetchOffset, HasDeadLetters, _windowStart) = (EndOffset, false, StartOffset);
        int passed = 0;
        foreach (ref readonly InFlightRange range in Ranges.All)
        {
            if (range.First == _windowStart && range.IsSettled && passed++ < PassedRangesMax)
            {
                _windowStart = range.Last + 1;
            }

            HasDeadLetters |= range.State == DeliveryState.Archiving;
            if (range.State == DeliveryState.Available)
            {
                NextFetchOffset = Math.Min(NextFetchOffset, range.First);
            }
        }
    }

    private static void Append(List<ShareStateBatch> batches, ShareStateBatch next)
    {
        if (batches is [.., var last]
            && last.LastOffset + 1 == next.FirstOffset
            && (last.State, last.DeliveryCount) == (next.State, next.DeliveryCount))
        {
            batches[^1] = last with { LastOffset = next.LastOffset };
        }
        else
        {
            batches.Add(next);
        }
    }

    private static AcknowledgeResult InvalidState(string message) => new(ErrorCode.InvalidRecordState, message);

    private AcknowledgeResult Check(string member, ReadOnlySpan<AcknowledgedRange> ranges)
    {
        if (Ranges.Count + (2L * ranges.Length) > RangesMax)
        {
            return new(ErrorCode.InvalidRequest, "The acknowledgements divide the records into too many ranges.");
        }

        long previous = long.MinValue;
        foreach (AcknowledgedRange requested in ranges)
        {
            if (requested.First <= previous)
            {
                return InvalidState($"Offset {requested.First} is acknowledged twice.");
            }

            previous = requested.Last;
            if (requested.Last >= EndOffset)
            {
                return new(
                    Ranges.Count == 0 ? ErrorCode.InvalidRecordState : ErrorCode.InvalidRequest,
                    $"Offset {requested.Last} has not been acquired.");
            }

            if (requested.Type == ShareAcknowledgeType.Renew && !Config.AllowsRenewal)
            {
                return InvalidState("Renewing acquisition locks is not enabled for the group.");
            }

            Span<InFlightRange> all = Ranges.All;
            for (int i = Ranges.IndexOf(requested.First); i < all.Length && all[i].First <= requested.Last; i++)
            {
                if (!all[i].IsHeld || all[i].Member != member)
                {
                    return InvalidState(
                        $"The member does not hold offset {Math.Max(requested.First, all[i].First)}: its lock has "
                        + "expired, or it was acknowledged already.");
                }
            }
        }

        return default;
    }

    private DeliveryState OutcomeOf(ShareAcknowledgeType type, short deliveryCount) => type switch
    {
        ShareAcknowledgeType.Accept => DeliveryState.Acknowledged,
        ShareAcknowledgeType.Gap => DeliveryState.Archived,
        ShareAcknowledgeType.Release when deliveryCount < Config.DeliveryCountLimit => DeliveryState.Available,
        _ => Config.HasDeadLetters ? DeliveryState.Archiving : DeliveryState.Archived,
    };

    private void Unlock(ref InFlightRange range)
    {
        range.Become(OutcomeOf(ShareAcknowledgeType.Release, range.DeliveryCount));
        range.IsDirty = _hasChanges = true;
        CountIfDropped(in range);
    }

    /// <summary>Gaps are archived too, but at their first delivery.</summary>
    private void CountIfDropped(in InFlightRange range)
    {
        if (range.State == DeliveryState.Archived && range.IsRejected)
        {
            Lost?.Invoke(ShareLoss.Rejected, range.Length);
        }
        else if (range.State == DeliveryState.Archived && range.DeliveryCount >= Config.DeliveryCountLimit)
        {
            Lost?.Invoke(ShareLoss.Undeliverable, range.Length);
        }
    }

    private void Archive(long first, long last, DeliveryState from)
    {
        foreach (ref InFlightRange range in Ranges.Isolate(first, last))
        {
            if (range.State == from)
            {
                range.Become(DeliveryState.Archived);
                range.IsDirty = _hasChanges = true;
            }
        }
    }

    /// <summary>Extends the ranges to an offset, unless they reach it already.</summary>
    private void Load(long last, DeliveryState state, short deliveryCount)
    {
        if (last >= EndOffset)
        {
            Ranges.Add(new InFlightRange
            {
                First = EndOffset,
                Last = last,
                State = state,
                DeliveryCount = deliveryCount,
                // The reason is not stored.
                IsRejected = state == DeliveryState.Archiving && deliveryCount < Config.DeliveryCountLimit,
                Batch = EndOffset,
                BatchLength = last - EndOffset + 1,
            });
        }
    }

    private void Settle()
    {
        _hasChanges |= Ranges.Compact();
        FindNextFetchOffset();
    }
}
