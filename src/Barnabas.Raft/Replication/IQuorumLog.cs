namespace Barnabas.Raft;

/// <summary>What the quorum needs to know about the log of this replica. No I/O.</summary>
public interface IQuorumLog
{
    /// <summary>The end of the log, including unsynced records. An empty log ends at epoch 0, offset 0.</summary>
    LogPosition End { get; }

    /// <summary>Above 0 if earlier records were replaced by a snapshot.</summary>
    long StartOffset { get; }

    /// <summary>The snapshot at the start of the log; null if there is none.</summary>
    SnapshotId? EarliestSnapshot { get; }

    /// <summary>The latest snapshot; null if there is none.</summary>
    SnapshotId? LatestSnapshot { get; }

    /// <summary>
    /// The epoch of a record that this node has applied, and the offset after it; zero if there is none. Every leader
    /// must have that record. This log lacks it if it was lost or rolled back, and the node remembers it elsewhere.
    /// </summary>
    LogPosition Applied => default;

    /// <summary>
    /// The end of the highest epoch in the log that is not above <paramref name="epoch"/>. If there is none, epoch 0
    /// and the start of the log.
    /// </summary>
    LogPosition EndOfEpoch(int epoch);
}
