using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>Decides who may commit offsets of a classic group: the members of its current generation (I-40).</summary>
internal static class ClassicCommitRules
{
    public static ErrorCode CheckCommit(ClassicGroup group, MemberClaim claim)
    {
        int generation = claim.Generation;
        if (generation < 0 && group.Is(ClassicGroupState.Empty))
        {
            return ErrorCode.None;
        }

        if (generation < 0 && claim.MemberId.IsEmpty && !claim.IsStatic)
        {
            // The group has members, so only they can commit.
            return ErrorCode.UnknownMemberId;
        }

        ErrorCode error = group.Validate(claim.MemberId, claim.IsStatic, claim.InstanceId);
        if (error != ErrorCode.None || !group.HasMember(claim.MemberId))
        {
            return error;
        }

        if (generation != group.Generation)
        {
            return ErrorCode.IllegalGeneration;
        }

        if (group.Is(ClassicGroupState.CompletingRebalance))
        {
            // The member cannot have an assignment of the new generation yet, so the offsets belong to the previous
            // one.
            return ErrorCode.RebalanceInProgress;
        }

        Invariant.That(group.Is(ClassicGroupState.Stable) || group.Is(ClassicGroupState.PreparingRebalance));
        return ErrorCode.None;
    }

    /// <summary>
    /// Like a plain commit, except for old producers, which do not send a member id. During a rebalance the current
    /// generation can still commit, because the transaction decides whether the offsets become effective.
    /// </summary>
    public static ErrorCode CheckTransactionalCommit(ClassicGroup group, TxnOffsetCommitRequest request)
    {
        int generation = request.GenerationIdOrMemberEpoch;
        bool isMember = generation >= 0 || request.MemberId.Length > 0 || request.GroupInstanceId is not null;
        if (!isMember || (generation < 0 && group.Is(ClassicGroupState.Empty)))
        {
            return ErrorCode.None;
        }

        ErrorCode error = group.Validate(request.MemberId, request.GroupInstanceId);
        return error != ErrorCode.None || generation == group.Generation ? error : ErrorCode.IllegalGeneration;
    }
}
