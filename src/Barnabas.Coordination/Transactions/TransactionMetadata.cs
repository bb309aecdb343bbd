using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// The state of one transactional id: its producer and its last transaction. Immutable; methods return the next state,
/// which becomes effective when its record is in the log.
/// </summary>
/// <remarks>
/// <code>
/// Empty, CompleteCommit, CompleteAbort --InitProducerId--------> Empty
/// Empty, CompleteCommit, CompleteAbort --partitions added------> Ongoing
/// Ongoing                              --partitions added------> Ongoing
/// Ongoing                              --EndTxn: commit--------> PrepareCommit
/// Ongoing                              --EndTxn, timeout, fence> PrepareAbort
/// Empty, CompleteCommit, CompleteAbort --EndTxn: abort (v2)----> PrepareAbort
/// PrepareCommit                        --markers written-------> CompleteCommit
/// PrepareAbort                         --markers written-------> CompleteAbort
/// Empty, CompleteCommit, CompleteAbort --expired---------------> Dead
/// </code>
/// With transaction.version 2 (KIP-890), each end increments the epoch, so that a late request or record cannot become
/// part of the next transaction. Clients get epochs up to <see cref="LastEpochOfClient"/>; the last one is reserved for
/// fencing them.
/// </remarks>
internal sealed record TransactionMetadata
{
    public const long NoProducerId = -1;
    public const short NoEpoch = -1;
    public const long NoTimestamp = -1;

    /// <summary>Producers with two-phase commits have no timeout (KIP-939).</summary>
    public const int NoTimeout = int.MaxValue;

    public const short LastEpochOfClient = short.MaxValue - 1;

    /// <summary>The first transaction version in which every end increments the epoch.</summary>
    public const short FirstVersionRaisingEpoch = 2;

    /// <summary>The valid transitions, as in the table above. A test compares them with the code.</summary>
    public static IReadOnlyList<(TransactionState From, TransactionState To)> Moves { get; } =
    [
        (TransactionState.Empty, TransactionState.Empty),
        (TransactionState.CompleteCommit, TransactionState.Empty),
        (TransactionState.CompleteAbort, TransactionState.Empty),
        (TransactionState.Empty, TransactionState.Ongoing),
        (TransactionState.CompleteCommit, TransactionState.Ongoing),
        (TransactionState.CompleteAbort, TransactionState.Ongoing),
        (TransactionState.Ongoing, TransactionState.Ongoing),
        (TransactionState.Ongoing, TransactionState.PrepareCommit),
        (TransactionState.Ongoing, TransactionState.PrepareAbort),
        (TransactionState.Empty, TransactionState.PrepareAbort),
        (TransactionState.CompleteCommit, TransactionState.PrepareAbort),
        (TransactionState.CompleteAbort, TransactionState.PrepareAbort),
        (TransactionState.PrepareCommit, TransactionState.CompleteCommit),
        (TransactionState.PrepareAbort, TransactionState.CompleteAbort),
        (TransactionState.Empty, TransactionState.Dead),
        (TransactionState.CompleteCommit, TransactionState.Dead),
        (TransactionState.CompleteAbort, TransactionState.Dead),
    ];

    public required string TransactionalId { get; init; }

    public required ProducerIdAndEpoch Producer { get; init; }

    /// <summary>The previous producer id, by which a repeated request is recognized.</summary>
    public long PreviousProducerId { get; init; } = NoProducerId;

    /// <summary>
    /// The producer id that is used after the transaction, because the epochs of the current one are exhausted.
    /// </summary>
    public long NextProducerId { get; init; } = NoProducerId;

    /// <summary>
    /// The previous epoch, if its producer may repeat its request; otherwise -1. It is not written to the log: as in
    /// Apache Kafka, a repeated InitProducerId is fenced by a new coordinator.
    /// </summary>
    public short PreviousEpoch { get; init; } = NoEpoch;

    public required int TimeoutMs { get; init; }

    public TransactionState State { get; private init; }

    public ImmutableSortedSet<TopicPartition> Partitions { get; init; } = NoPartitions;

    /// <summary>The Unix time at which the transaction began; -1 if there was none.</summary>
    public long StartMs { get; init; } = NoTimestamp;

    public required long UpdatedMs { get; init; }

    /// <summary>The transaction version of the last transaction.</summary>
    public short Version { get; init; }

    public static ImmutableSortedSet<TopicPartition> NoPartitions { get; } =
        ImmutableSortedSet.Create<TopicPartition>(PartitionOrder.Instance);

    public bool IsEpochExhausted => Producer.Epoch >= LastEpochOfClient;

    /// <summary>The end is decided, but not all partitions have a marker.</summary>
    public bool IsDecided => State is TransactionState.PrepareCommit or TransactionState.PrepareAbort;

    public bool RaisesEpoch => Version >= FirstVersionRaisingEpoch;

    public ProducerIdAndEpoch ProducerWhenComplete =>
        RaisesEpoch && NextProducerId != NoProducerId ? new ProducerIdAndEpoch(NextProducerId, 0) : Producer;

    /// <summary>The state from the log.</summary>
    public static TransactionMetadata Restore(TransactionState state, TransactionMetadata rest) =>
        rest with { State = state };

    /// <summary>The first state of a new transactional id.</summary>
    public static TransactionMetadata Begin(string transactionalId, long producerId, int timeoutMs, long nowMs) => new()
    {
        TransactionalId = transactionalId,
        Producer = new ProducerIdAndEpoch(producerId, 0),
        PreviousProducerId = producerId,
        TimeoutMs = timeoutMs,
        UpdatedMs = nowMs,
    };

    /// <summary>
    /// Assigns the next epoch to a new producer, or to one that continues after an error, which fences the previous one
    /// (KIP-360).
    /// </summary>
    /// <param name="held">The producer's epoch; null for a new one.</param>
    /// <returns>Null if the producer was replaced.</returns>
    public TransactionMetadata? Initialize(short? held, int timeoutMs, long nowMs)
    {
        (short epoch, short previous) = (Producer.Epoch, PreviousEpoch);
        if (held is null || held == epoch)
        {
            Invariant.That(!IsEpochExhausted);
            previous = held is null ? NoEpoch : epoch;
            epoch++;
        }
        else if (held != previous)
        {
            return null;
        }

        // Otherwise this is a repeated request whose response was lost.
        return Restart(new ProducerIdAndEpoch(Producer.ProducerId, epoch), previous, timeoutMs, nowMs);
    }

    /// <summary>Like <see cref="Initialize"/>, but with a new producer id, because the epochs are exhausted.</summary>
    public TransactionMetadata InitializeAs(long producerId, short? held, int timeoutMs, long nowMs) =>
        Restart(new ProducerIdAndEpoch(producerId, 0), held ?? NoEpoch, timeoutMs, nowMs);

    public TransactionMetadata Add(IReadOnlyList<TopicPartition> partitions, short version, long nowMs) =>
        MoveTo(TransactionState.Ongoing, nowMs) with
        {
            Partitions = partitions is [var only] ? Partitions.Add(only) : Partitions.Union(partitions),
            StartMs = State == TransactionState.Ongoing ? StartMs : nowMs,
            Version = version,
        };

    /// <summary>The producer ends the transaction.</summary>
    /// <param name="nextProducerId">
    /// A new id if <see cref="IsEpochExhausted"/> in transaction version 2; otherwise -1.
    /// </param>
    public TransactionMetadata Decide(bool isCommit, short version, long nextProducerId, long nowMs)
    {
        bool raises = version >= FirstVersionRaisingEpoch;
        Invariant.That(!raises || !IsEpochExhausted || nextProducerId != NoProducerId);
        TransactionState decided = isCommit ? TransactionState.PrepareCommit : TransactionState.PrepareAbort;
        return MoveTo(decided, nowMs) with
        {
            Producer = raises ? Producer with { Epoch = EpochAbove(Producer.Epoch) } : Producer,
            PreviousEpoch = raises ? Producer.Epoch : PreviousEpoch,
            NextProducerId = nextProducerId,
            StartMs = State == TransactionState.Ongoing ? StartMs : nowMs,
            Version = version,
        };
    }

    /// <summary>The coordinator aborts the transaction and fences its producer, in every transaction version.</summary>
    public TransactionMetadata Fence(short version, long nextProducerId, long nowMs)
    {
        TransactionMetadata decided = Decide(isCommit: false, version, nextProducerId, nowMs);
        return decided.RaisesEpoch
            ? decided
            : decided with
            {
                Producer = Producer with { Epoch = EpochAbove(Producer.Epoch) },
                PreviousEpoch = NoEpoch,
            };
    }

    /// <summary>All partitions have a marker.</summary>
    public TransactionMetadata Complete(long nowMs)
    {
        TransactionState complete = State == TransactionState.PrepareCommit
            ? TransactionState.CompleteCommit
            : TransactionState.CompleteAbort;
        return MoveTo(complete, nowMs) with
        {
            Producer = ProducerWhenComplete,
            NextProducerId = NoProducerId,
            Partitions = NoPartitions,
        };
    }

    /// <summary>True if it was not used for this time and no transaction is open.</summary>
    public bool IsExpired(long nowMs, long expirationMs) =>
        Moves.Contains((State, TransactionState.Dead)) && UpdatedMs <= nowMs - expirationMs;

    // One epoch is reserved, so that the last transaction can still be aborted.
    private static short EpochAbove(short epoch) => epoch == short.MaxValue ? epoch : (short)(epoch + 1);

    private TransactionMetadata Restart(ProducerIdAndEpoch producer, short previousEpoch, int timeoutMs, long nowMs) =>
        MoveTo(TransactionState.Empty, nowMs) with
        {
            Producer = producer,
            PreviousEpoch = previousEpoch,
            TimeoutMs = timeoutMs,
            Partitions = NoPartitions,
            StartMs = NoTimestamp,
        };

    private TransactionMetadata MoveTo(TransactionState state, long nowMs)
    {
        Invariant.That(Moves.Contains((State, state)));
        return this with { State = state, PreviousProducerId = Producer.ProducerId, UpdatedMs = nowMs };
    }

    private sealed class PartitionOrder : IComparer<TopicPartition>
    {
        public static PartitionOrder Instance { get; } = new();

        public int Compare(TopicPartition left, TopicPartition right)
        {
            int order = string.CompareOrdinal(left.Topic, right.Topic);
            return order != 0 ? order : left.Partition.CompareTo(right.Partition);
        }
    }
}
