using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>A group of any kind, as far as the directory, the offsets and the listing of groups need it.</summary>
internal abstract class Group(string id)
{
    public string Id { get; } = id;

    public abstract GroupKind Kind { get; }

    /// <summary>The name of its kind for clients.</summary>
    public string TypeName => NameOf(Kind);

    /// <summary>
    /// The type of its members, for example <c>consumer</c>; null for a group that only stores offsets.
    /// </summary>
    public abstract string? ProtocolType { get; }

    public abstract string StateName { get; }

    /// <summary>True if there are no members, and none are about to join.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>True if it is deleted when it has neither members nor committed offsets.</summary>
    public virtual bool Expires => true;

    public static string NameOf(GroupKind kind) => kind switch
    {
        GroupKind.Classic => "classic",
        GroupKind.Consumer => "consumer",
        GroupKind.Share => "share",
        _ => "streams",
    };

    /// <summary>True if a filter of ListGroups with this name matches its state.</summary>
    public virtual bool IsInState(ReadOnlySpan<char> name) =>
        name.Equals(StateName, StringComparison.OrdinalIgnoreCase);

    /// <summary>True if a new group of that kind may replace it and keep its offsets.</summary>
    public abstract bool YieldsTo(GroupKind kind);

    /// <summary>True if a member subscribes to the topic, or if that is unknown.</summary>
    public abstract bool IsSubscribedTo(string topic);

    /// <summary>When the retention of an offset begins, in Unix milliseconds; null if it must be kept.</summary>
    public abstract long? RetainedSince(string topic, in CommittedOffset committed);

    /// <summary>Whether the sender of an OffsetCommit may commit.</summary>
    public abstract CommitCheck CheckCommit(MemberClaim claim, short apiVersion);

    /// <summary>Whether the sender of a TxnOffsetCommit may commit.</summary>
    public abstract CommitCheck CheckTransactionalCommit(TxnOffsetCommitRequest request);

    /// <summary>Whether the sender of an OffsetFetch may read the offsets.</summary>
    public virtual ErrorCode CheckFetch(string? memberId, int epoch) => ErrorCode.None;

    /// <summary>Whether offsets of topics to which no member subscribes may be deleted.</summary>
    public virtual ErrorCode CheckOffsetDelete() => ErrorCode.None;

    /// <summary>The tombstones for the whole group, without its offsets.</summary>
    public abstract void AddTombstones(List<CoordinatorRecord> records);

    /// <summary>Adds the group in its current state to the counters, or removes it.</summary>
    public abstract void CountIn(GroupCounters counters, int change);
}
