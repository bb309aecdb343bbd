using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// SyncGroup, Heartbeat and LeaveGroup of members with the classic protocol in a consumer group (KIP-848). When a
/// member must give up partitions or gets new ones, an error asks it to rejoin.
/// </summary>
internal sealed class ClassicMemberRequests(
    GroupEpochs epochs,
    ConsumerAssignments targets,
    ConsumerRemovals removals,
    MemberSessions<ConsumerGroup> sessions,
    EmbeddedProtocol protocol)
{
    public CoordinatorResult Sync(
        ConsumerGroup group, SyncGroupRequest request, ReplyOnce<SyncGroupResponse> reply, CoordinatorTime now)
    {
        ErrorCode error = Find(group, request.MemberId, request.GroupInstanceId, out ConsumerMember? member);
        if (member?.Classic is null)
        {
            reply.Respond(GroupReplies.SyncError(error == ErrorCode.None ? ErrorCode.UnknownMemberId : error));
            return CoordinatorResult.Nothing;
        }

        error = member.Epoch != request.GenerationId ? ErrorCode.IllegalGeneration
            : request.ProtocolType is not (null or ConsumerProtocol.Type)
                || (request.ProtocolName is { } name && !member.Classic.Protocols.Any(offered => offered.Name == name))
                ? ErrorCode.InconsistentGroupProtocol
            : group.AssignmentEpoch > member.Epoch && member.State != MemberState.UnrevokedPartitions
                ? ErrorCode.RebalanceInProgress
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            if (error == ErrorCode.RebalanceInProgress)
            {
                sessions.AwaitOnce(group, member, MemberTimerKind.Join, now);
            }

            reply.Respond(GroupReplies.SyncError(error));
            return CoordinatorResult.Nothing;
        }

        sessions.End(group, member, MemberTimerKind.Sync);
        sessions.Renew(group, member, now);
        return CoordinatorResult.After(new Synced(reply, new SyncGroupResponse
        {
            ProtocolType = request.ProtocolType,
            ProtocolName = request.ProtocolName,
            Assignment = protocol.WriteAssignment(member.Assigned, member.Classic.Protocols[0].Metadata),
        }));
    }

    public ErrorCode Heartbeat(ConsumerGroup group, MemberClaim claim, CoordinatorTime now)
    {
        string? instanceId = claim.IsStatic ? new string(claim.InstanceId) : null;
        ErrorCode error = Find(group, new string(claim.MemberId), instanceId, out ConsumerMember? member);
        if (member?.Classic is null)
        {
            return error == ErrorCode.None ? ErrorCode.UnknownMemberId : error;
        }

        if (member.Epoch != claim.Generation)
        {
            return ErrorCode.IllegalGeneration;
        }

        sessions.Renew(group, member, now);
        // In a group of classic members, a new assignment is only computed when one of them joins.
        bool mustTrigger = group.ClassicMemberCount == group.Members.Count
            && (targets.IsDue(group, group.Epoch, now)
                || (epochs.IsStale(group) && epochs.HaveChanged(group, group.SubscriptionAfter([], null).Topics)));
        bool isSettled = !mustTrigger
            && member.Epoch >= group.AssignmentEpoch
            && (member.State == MemberState.Stable
                || (member.State == MemberState.UnreleasedPartitions && WaitsForOthers(group, member)));
        if (isSettled)
        {
            return ErrorCode.None;
        }

        sessions.AwaitOnce(group, member, MemberTimerKind.Join, now);
        return ErrorCode.RebalanceInProgress;
    }

    public CoordinatorResult Leave(
        ConsumerGroup group,
        LeaveGroupRequest request,
        LeaveGroupResponse response,
        ICoordinatorCompletion completion,
        CoordinatorTime now)
    {
        var leaving = new List<ConsumerMember>();
        foreach (LeaveGroupRequest.MemberIdentity named in request.Members)
        {
            ErrorCode error = Find(group, named.MemberId, named.GroupInstanceId, out ConsumerMember? member);
            if (member is not null && !leaving.Contains(member))
            {
                leaving.Add(member);
            }

            response.Members.Add(new LeaveGroupResponse.MemberResponse
            {
                MemberId = named.MemberId,
                GroupInstanceId = named.GroupInstanceId,
                ErrorCode = (short)error,
            });
        }

        return leaving.Count == 0
            ? CoordinatorResult.After(completion)
            : removals.Remove(
                group,
                leaving,
                $"{string.Join(", ", leaving.Select(static member => member.Id))} left",
                completion,
                now);
    }

    /// <param name="memberId">Empty if an admin client removes a static member by its instance id.</param>
    private static ErrorCode Find(ConsumerGroup group, string memberId, string? instanceId, out ConsumerMember? member)
    {
        member = instanceId is null ? group.Members.GetValueOrDefault(memberId) : group.StaticMember(instanceId);
        if (member is null)
        {
            return ErrorCode.UnknownMemberId;
        }

        if (instanceId is not null && memberId.Length > 0 && member.Id != memberId)
        {
            member = null;
            return ErrorCode.FencedInstanceId;
        }

        return ErrorCode.None;
    }

    /// <summary>
    /// True if another member still has a partition that this one should get. It gets all missing partitions at once,
    /// because with the eager protocol it must stop reading whenever it joins.
    /// </summary>
    private static bool WaitsForOthers(ConsumerGroup group, ConsumerMember member)
    {
        foreach (AssignedPartition wanted in group.Target(member.Id).Items)
        {
            if (!member.Assigned.Contains(wanted.Id) && group.Owner(wanted.Id) is not null)
            {
                return true;
            }
        }

        return false;
    }

    private sealed class Synced(ReplyOnce<SyncGroupResponse> reply, SyncGroupResponse response) : ICoordinatorCompletion
    {
        public void Complete(ErrorCode error, CoordinatorTime now) =>
            reply.Respond(error == ErrorCode.None ? response : GroupReplies.SyncError(error));
    }
}
