using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// SyncGroup, versions 0 to 5: the leader sends the assignment, and all members receive their part. From version 5, the
/// protocol in the request must match that of the group (KIP-559).
/// </summary>
internal sealed class GroupSyncs(
    GroupDirectory groups, Rebalances rebalances, ClassicMemberRequests consumerGroups)
{
    public CoordinatorResult Sync(SyncGroupRequest request, ReplyOnce<SyncGroupResponse> reply, CoordinatorTime now)
    {
        if (groups.TryFind(request.GroupId, out ConsumerGroup? consumers))
        {
            return consumerGroups.Sync(consumers, request, reply, now);
        }

        if (!groups.TryFind(request.GroupId, out ClassicGroup? group) || group.Is(ClassicGroupState.Empty))
        {
            return Refuse(reply, ErrorCode.UnknownMemberId);
        }

        ErrorCode error = Validate(group, request);
        if (error != ErrorCode.None || !group.TryGetMember(request.MemberId, out ClassicMember? member))
        {
            return Refuse(reply, error);
        }

        switch (group.State)
        {
            case ClassicGroupState.PreparingRebalance:
                return Refuse(reply, ErrorCode.RebalanceInProgress);
            case ClassicGroupState.Stable:
                group.MarkSynced(member.Id);
                // The member counts its session from this request (I-39).
                rebalances.ArmSession(group, member, now);
                reply.Respond(GroupReplies.Synced(group, member));
                return CoordinatorResult.Nothing;
            default:
                // A request that is repeated on a new connection replaces the waiting one, which is answered as well.
                ClassicGroup.RespondToSync(member, GroupReplies.SyncError(ErrorCode.RebalanceInProgress));
                member.AwaitingSync = reply;
                group.MarkSynced(member.Id);
                return group.IsLeader(member.Id) && !group.IsAssignmentDecided
                    ? Decide(group, request)
                    : CoordinatorResult.Nothing;
        }
    }

    private CoordinatorResult Decide(ClassicGroup group, SyncGroupRequest request)
    {
        // Members that the leader has omitted get an empty assignment; unknown member ids are ignored.
        var assignment = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (ClassicMember member in group.Members)
        {
            assignment[member.Id] = [];
        }

        foreach (SyncGroupRequest.SyncGroupRequestAssignment given in request.Assignments)
        {
            if (assignment.ContainsKey(given.MemberId))
            {
                assignment[given.MemberId] = given.Assignment;
            }
        }

        group.DecideAssignment();
        return CoordinatorResult.Persist(
            GroupRecords.Metadata(group, assignment),
            new AssignmentWritten(this, group, group.Generation, assignment));
    }

    private void EndDecision(
        ClassicGroup group,
        int generation,
        Dictionary<string, byte[]> assignment,
        ErrorCode error,
        CoordinatorTime now)
    {
        // The group may have changed while the record was written. Then nobody is waiting for this assignment.
        if (!groups.Holds(group)
            || !group.Is(ClassicGroupState.CompletingRebalance)
            || group.Generation != generation)
        {
            return;
        }

        if (error == ErrorCode.None)
        {
            rebalances.Assign(group, assignment, now);
            return;
        }

        rebalances.CancelAssignment(group, error, now);
        CoordinatorResult nothing = rebalances.Prepare(group, $"the assignment could not be written: {error}", now);
        Invariant.That(nothing.Records.Count == 0);
    }

    private static ErrorCode Validate(ClassicGroup group, SyncGroupRequest request)
    {
        ErrorCode error = group.Validate(request.MemberId, request.GroupInstanceId);
        if (error != ErrorCode.None)
        {
            return error;
        }

        if (request.GenerationId != group.Generation)
        {
            return ErrorCode.IllegalGeneration;
        }

        // The protocol does not matter for a member that must join again. After a downgrade it may have been given a
        // different one from the group's.
        return !group.Is(ClassicGroupState.PreparingRebalance)
            && (Differs(request.ProtocolType, group.ProtocolType) || Differs(request.ProtocolName, group.ProtocolName))
            ? ErrorCode.InconsistentGroupProtocol
            : ErrorCode.None;
    }

    private static bool Differs(string? claimed, string? actual) =>
        claimed is not null && actual is not null && claimed != actual;

    private static CoordinatorResult Refuse(ReplyOnce<SyncGroupResponse> reply, ErrorCode error)
    {
        reply.Respond(GroupReplies.SyncError(error));
        return CoordinatorResult.Nothing;
    }

    private sealed class AssignmentWritten(
        GroupSyncs syncs, ClassicGroup group, int generation, Dictionary<string, byte[]> assignment)
        : ICoordinatorCompletion
    {
        public void Complete(ErrorCode error, CoordinatorTime now) =>
            syncs.EndDecision(group, generation, assignment, error, now);
    }
}
