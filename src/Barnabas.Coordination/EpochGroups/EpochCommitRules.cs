using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// Decides who may commit and fetch offsets of a consumer or streams group. After a rebalance, a member can still
/// commit with an earlier epoch if it had the partition then, so that commits in flight do not fail.
/// </summary>
internal static class EpochCommitRules
{
    private const short FirstVersionOfMembers = 9;

    public static CommitCheck CheckCommit(EpochGroup group, MemberClaim claim, short apiVersion) =>
        claim.Generation < 0 && group.IsEmpty ? new CommitCheck(ErrorCode.None)
        : group.FindMember(claim.MemberId) is not { } member ? new CommitCheck(ErrorCode.UnknownMemberId)
        : !member.IsClassic && apiVersion < FirstVersionOfMembers ? new CommitCheck(ErrorCode.UnsupportedVersion)
        : CheckEpoch(group, member, claim.Generation);

    public static CommitCheck CheckTransactionalCommit(EpochGroup group, TxnOffsetCommitRequest request)
    {
        int epoch = request.GenerationIdOrMemberEpoch;
        bool isMember = epoch != -1 || request.MemberId.Length > 0 || request.GroupInstanceId is not null;
        return !isMember || (epoch < 0 && group.IsEmpty) ? new CommitCheck(ErrorCode.None)
            : group.FindMember(request.MemberId) is { } member ? CheckEpoch(group, member, epoch)
            : new CommitCheck(ErrorCode.UnknownMemberId);
    }

    /// <summary>Requests without a member id are allowed, for example from admin clients.</summary>
    public static ErrorCode CheckFetch(EpochGroup group, string? memberId, int epoch) =>
        memberId is null && epoch < 0 ? ErrorCode.None
        : group.FindMember(memberId) is not { } member ? ErrorCode.UnknownMemberId
        : member.Epoch == epoch ? ErrorCode.None
        : Stale(member);

    /// <summary>The error that tells a member that it has missed a rebalance.</summary>
    private static ErrorCode Stale(EpochMember member) =>
        member.IsClassic ? ErrorCode.IllegalGeneration : ErrorCode.StaleMemberEpoch;

    private static CommitCheck CheckEpoch(EpochGroup group, EpochMember member, int epoch) =>
        epoch < member.Epoch ? Late(group, member, epoch)
        : new CommitCheck(epoch == member.Epoch ? ErrorCode.None : Stale(member));

    // A method of its own, so that other commits do not allocate the closure.
    private static CommitCheck Late(EpochGroup group, EpochMember member, int epoch) => new(
        ErrorCode.None,
        (topic, partition) => group.HasHadSince(member.Id, epoch, topic, partition) ? ErrorCode.None : Stale(member));
}
