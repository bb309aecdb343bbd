using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>An event that <see cref="QuorumCore.Step"/> processes.</summary>
public abstract partial record QuorumInput
{
    /// <summary>The deadline has passed.</summary>
    public sealed record TimePassed : QuorumInput;

    /// <summary>The leader's log is durable up to this offset.</summary>
    public sealed record Synced(long EndOffset) : QuorumInput;

    /// <summary>The voter set has changed by a record, a snapshot or a truncation.</summary>
    public sealed record VotersChanged : QuorumInput;

    /// <summary>The leader must resign, because the node stops or is not a voter any more.</summary>
    public sealed record Resigned : QuorumInput;

    /// <summary>The leader, or the last one before an election, has answered no ping since a time. Repeated.</summary>
    public sealed record LeaderSilent(BrokerId Leader, MonotonicTime Since) : QuorumInput;

    /// <summary>A vote request, or a pre-vote request if <paramref name="IsPreVote"/> is true.</summary>
    /// <param name="Voter">The intended recipient; null if the request does not contain it.</param>
    public sealed record VoteRequested(
        ReplicaKey Candidate, int Epoch, LogPosition LogEnd, bool IsPreVote, ReplicaKey? Voter = null) : QuorumInput;

    /// <summary>A new leader informs this replica.</summary>
    /// <param name="Voter">The intended recipient; null if the request does not contain it.</param>
    public sealed record EpochBegun(BrokerId Leader, int Epoch, ReplicaKey? Voter = null) : QuorumInput;

    /// <summary>
    /// The leader has resigned. <paramref name="Successors"/> contains the preferred successors, the best one first.
    /// </summary>
    public sealed record EpochEnded(BrokerId Leader, int Epoch, IReadOnlyList<ReplicaKey> Successors) : QuorumInput;

    /// <summary>
    /// A replica fetches records after the end of its log. If it is a voter, its log is durable up to there.
    /// </summary>
    public sealed record FetchRequested(ReplicaKey Replica, int Epoch, LogPosition LogEnd) : QuorumInput;

    /// <summary>A replica fetches a part of a snapshot.</summary>
    public sealed record SnapshotRequested(ReplicaKey Replica, int Epoch) : QuorumInput;

    /// <summary>The response to a request of this replica.</summary>
    public record ResponseReceived(QuorumRequest Request, QuorumReply Reply) : QuorumInput;

    /// <summary>A request of this replica has failed.</summary>
    public sealed record Failed(QuorumRequest Request, RequestFailure Failure) : QuorumInput;

    /// <summary>
    /// The payload was processed, see <see cref="QuorumStep.TakePayload"/>: the records are in the log, and durable if
    /// this replica may vote; or the part of the snapshot is in its file.
    /// </summary>
    /// <param name="Snapshot">The snapshot that is complete now and has replaced the log; otherwise null.</param>
    public sealed record PayloadTaken(SnapshotId? Snapshot = null) : QuorumInput;

    /// <summary>There was no space for the payload, so it must be fetched again.</summary>
    public sealed record PayloadRefused(TimeSpan Pause) : QuorumInput;
}
