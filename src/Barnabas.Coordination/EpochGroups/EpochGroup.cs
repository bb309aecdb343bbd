using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// A group whose assignment is computed by the coordinator and reached by each member on its own: a consumer, share or
/// streams group. Changes only by replaying records from the log.
/// </summary>
/// <remarks>
/// There are three epochs, with <c>member &lt;= AssignmentEpoch &lt;= Epoch</c>. <see cref="Epoch"/> is incremented
/// with each change that requires a new assignment, and <see cref="AssignmentEpoch"/> is the one for which the target
/// assignments were computed. A member gets that epoch when it has given up all that is not in its target assignment.
/// </remarks>
internal abstract class EpochGroup(string id) : Group(id)
{
    public sealed override string StateName => State.ToString();

    public sealed override bool IsEmpty => AllMembers.Count == 0;

    public virtual EpochGroupState State =>
        IsEmpty ? EpochGroupState.Empty
        : Epoch > AssignmentEpoch ? EpochGroupState.Assigning
        : Unreconciled > 0 ? EpochGroupState.Reconciling
        : EpochGroupState.Stable;

    public int Epoch { get; set; } = 1;

    /// <summary>Changes when a subscribed topic changes (KIP-1101).</summary>
    public long MetadataHash { get; set; }

    public int AssignmentEpoch { get; private set; }

    /// <summary>
    /// When the last assignment was computed, in Unix milliseconds; 0 if the next one need not wait. For an empty
    /// group, when its last member left; 0 if that is not known.
    /// </summary>
    public long AssignedAtMs { get; private set; }

    /// <summary>
    /// The <see cref="SubscribedTopics.Version"/> for which <see cref="MetadataHash"/> was last checked; not in the
    /// log.
    /// </summary>
    public long TopicsVersion { get; set; }

    /// <summary>
    /// The memory used by its members; limited by <see cref="GroupCoordinatorOptions.GroupMetadataBytesMax"/>.
    /// </summary>
    public long Bytes { get; private set; }

    public abstract IReadOnlyCollection<EpochMember> AllMembers { get; }

    private int Unreconciled { get; set; }

    public abstract EpochMember? FindMember(ReadOnlySpan<char> memberId);

    /// <summary>The record that sets <see cref="Epoch"/> and <see cref="MetadataHash"/>.</summary>
    public abstract CoordinatorRecord EpochRecord(int epoch, long metadataHash);

    /// <summary>The record that sets <see cref="AssignmentEpoch"/> and <see cref="AssignedAtMs"/>.</summary>
    public abstract CoordinatorRecord AssignmentEpochRecord(int epoch, long assignedAtMs);

    /// <summary>The tombstones for one member, in the order that Apache Kafka requires.</summary>
    public abstract void AddMemberTombstones(List<CoordinatorRecord> records, string memberId);

    /// <summary>The tombstones for records that earlier releases of Apache Kafka wrote, if it has any.</summary>
    public virtual void AddObsoleteTombstones(List<CoordinatorRecord> records)
    {
    }

    /// <summary>
    /// True if the member had the partition in this earlier epoch and has not given it up since, so that it may commit.
    /// </summary>
    public abstract bool HasHadSince(string memberId, int epoch, string topic, TopicIdPartition partition);

    public override bool YieldsTo(GroupKind kind) => IsEmpty && kind == GroupKind.Classic;

    public override long? RetainedSince(string topic, in CommittedOffset committed) =>
        IsSubscribedTo(topic) ? null
        : IsEmpty ? Math.Max(committed.CommitTimestampMs, AssignedAtMs)
        : committed.CommitTimestampMs;

    public override CommitCheck CheckCommit(MemberClaim claim, short apiVersion) =>
        EpochCommitRules.CheckCommit(this, claim, apiVersion);

    public override CommitCheck CheckTransactionalCommit(TxnOffsetCommitRequest request) =>
        EpochCommitRules.CheckTransactionalCommit(this, request);

    public override ErrorCode CheckFetch(string? memberId, int epoch) =>
        EpochCommitRules.CheckFetch(this, memberId, epoch);

    public sealed override void CountIn(GroupCounters counters, int change) => counters.CountGroup(Kind, State, change);

    public void SetAssignmentEpoch(int epoch, long assignedAtMs)
    {
        AssignmentEpoch = epoch;
        AssignedAtMs = assignedAtMs;
        Unreconciled = AllMembers.Count(member => !member.IsReconciledTo(epoch));
    }

    /// <param name="change">1 for a member that was added, -1 for one that was removed.</param>
    protected void CountMember(EpochMember member, int change)
    {
        Unreconciled += member.IsReconciledTo(AssignmentEpoch) ? 0 : change;
        Bytes += change * member.Bytes;
    }
}
