using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// A share group (KIP-932). Partitions have no owner, so members get their target assignments at once. It has no
/// committed offsets: its progress is kept by the share coordinators.
/// </summary>
internal sealed class ShareGroup : EpochGroup<ShareMember, AssignedPartitions>
{
    public ShareGroup(string id)
        : base(id, AssignedPartitions.None)
    {
        SetAssignmentEpoch(Epoch, assignedAtMs: 0);
    }

    public override GroupKind Kind => GroupKind.Share;

    public override string ProtocolType => "share";

    public override EpochGroupState State => IsEmpty ? EpochGroupState.Empty : EpochGroupState.Stable;

    public override bool Expires => false;

    public ShareTopics Topics { get; set; } = ShareTopics.None;

    /// <summary>The number of members that subscribe to each topic.</summary>
    public SubscriberCounts TopicSubscribers { get; } = new();

    /// <summary>
    /// True if all subscribed partitions were found initialized and assigned, and no record has changed the group
    /// since; not in the log.
    /// </summary>
    public bool IsComplete { get; set; }

    /// <summary>The pause after the last initialization, in milliseconds; 0 unless it failed. Not in the log.</summary>
    public int RetryPauseMs { get; set; }

    /// <summary>When that pause ends.</summary>
    public MonotonicTime RetryAt { get; set; }

    /// <summary>The topics to which members subscribe after one has changed its subscription.</summary>
    public HashSet<string> SubscriptionAfter(string[] before, string[] after)
    {
        var names = new HashSet<string>(TopicSubscribers.Names, StringComparer.Ordinal);
        names.ExceptWith(before.Where(topic => TopicSubscribers.Of(topic) == 1));
        names.UnionWith(after);
        return names;
    }

    public override bool IsSubscribedTo(string topic) => TopicSubscribers.Of(topic) > 0;

    public override bool YieldsTo(GroupKind kind) => false;

    public override CommitCheck CheckCommit(MemberClaim claim, short apiVersion) => new(ErrorCode.GroupIdNotFound);

    public override CommitCheck CheckTransactionalCommit(TxnOffsetCommitRequest request) =>
        new(ErrorCode.GroupIdNotFound);

    public override ErrorCode CheckFetch(string? memberId, int epoch) => ErrorCode.None;

    public override ErrorCode CheckOffsetDelete() => ErrorCode.GroupIdNotFound;

    public override bool HasHadSince(string memberId, int epoch, string topic, TopicIdPartition partition) => false;

    public override bool IsSameTarget(AssignedPartitions left, AssignedPartitions right) =>
        left.HasSamePartitions(right);

    public override CoordinatorRecord EpochRecord(int epoch, long metadataHash) =>
        ShareGroupRecords.Group(Id, epoch, metadataHash);

    public override CoordinatorRecord AssignmentEpochRecord(int epoch, long assignedAtMs) =>
        ShareGroupRecords.TargetEpoch(Id, epoch, assignedAtMs);

    public override CoordinatorRecord TargetRecord(string memberId, AssignedPartitions target) =>
        ShareGroupRecords.Target(Id, memberId, target);

    public override void AddMemberTombstones(List<CoordinatorRecord> records, string memberId)
    {
        records.Add(new(new ShareGroupCurrentMemberAssignmentKey { GroupId = Id, MemberId = memberId }, null));
        records.Add(new(new ShareGroupTargetAssignmentMemberKey { GroupId = Id, MemberId = memberId }, null));
        records.Add(new(new ShareGroupMemberMetadataKey { GroupId = Id, MemberId = memberId }, null));
    }

    public override void AddTombstones(List<CoordinatorRecord> records)
    {
        Invariant.That(IsEmpty);
        records.Add(new(new ShareGroupTargetAssignmentMetadataKey { GroupId = Id }, null));
        records.Add(new(new ShareGroupStatePartitionMetadataKey { GroupId = Id }, null));
        records.Add(new(new ShareGroupMetadataKey { GroupId = Id }, null));
    }

    protected override void Index(ShareMember member, int change) => TopicSubscribers.AddAll(member.Topics, change);
}
