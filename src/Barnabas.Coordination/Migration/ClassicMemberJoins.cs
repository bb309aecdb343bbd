using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// JoinGroup, versions 0 to 9, of a member with the classic protocol in a consumer group (KIP-848). It gets its
/// assignment like all others, with its epoch as the generation, and is never the leader.
/// </summary>
internal sealed class ClassicMemberJoins(
    GroupDirectory groups,
    ConsumerUpdates updates,
    ConsumerRemovals removals,
    MemberSessions<ConsumerGroup> sessions,
    EmbeddedProtocol protocol,
    GroupCoordinatorOptions options,
    IEntropy entropy)
{
    private const short FirstVersionWithMemberIdRequired = 4;

    public CoordinatorResult Join(
        ConsumerGroup group,
        JoinGroupRequest request,
        in RequestContext context,
        IReadOnlyList<MemberProtocol> protocols,
        ReplyOnce<JoinGroupResponse> reply,
        CoordinatorTime now)
    {
        bool isUnknown = request.MemberId.Length == 0;
        string memberId = isUnknown ? Uuid.Random(entropy).ToString() : request.MemberId;
        ErrorCode error = Check(group, memberId, request, protocols);
        if (error == ErrorCode.None
            && isUnknown
            && request.GroupInstanceId is null
            && context.ApiVersion >= FirstVersionWithMemberIdRequired)
        {
            // KIP-394: otherwise each retry after a lost response would leave a member behind.
            error = ErrorCode.MemberIdRequired;
        }

        ConsumerProtocolSubscription? subscription = null;
        if (error == ErrorCode.None && !EmbeddedProtocol.TryReadSubscription(protocols[0].Metadata, out subscription))
        {
            error = ErrorCode.InconsistentGroupProtocol;
        }

        ConsumerMember? former = group.StaticMember(request.GroupInstanceId)
            ?? group.Members.GetValueOrDefault(memberId);
        if (error == ErrorCode.None && request.GroupInstanceId is not null && !isUnknown && former?.Id != memberId)
        {
            error = former is null ? ErrorCode.UnknownMemberId : ErrorCode.FencedInstanceId;
        }

        if (error != ErrorCode.None || subscription is null)
        {
            // As in Apache Kafka, only a member that must rejoin with its id receives one.
            return Refuse(reply, error == ErrorCode.MemberIdRequired ? memberId : "", error);
        }

        var records = new List<CoordinatorRecord>();
        ConsumerMember before = former ?? new ConsumerMember(memberId);
        ConsumerMember reported = WithRequest(before, request, context, protocols, subscription) with { Id = memberId };
        var joined = new Joined(this, group.Id, reported, protocols[0].Name, reply) { Generation = group.Epoch };
        if (former is { Classic: null, InstanceId: not null }
            && removals.TryDowngrade(group, former, reported, joined, now) is { } downgraded)
        {
            return downgraded;
        }

        if (before.Id != memberId)
        {
            before = ConsumerUpdates.Replace(group, before, memberId, records);
            reported = reported with { Epoch = before.Epoch, PreviousEpoch = before.PreviousEpoch };
        }

        var change = new MemberChange(group, former?.Id ?? memberId, before, reported, protocol.Owned(subscription))
        {
            SeesTopic = context.SeesTopic,
        };
        return change.Exceeds(options.GroupMetadataBytesMax)
            ? Refuse(reply, memberId, ErrorCode.GroupMaxSizeReached)
            : Admit(group, change, records, joined, now);
    }

    private static CoordinatorResult Refuse(ReplyOnce<JoinGroupResponse> reply, string memberId, ErrorCode error)
    {
        reply.Respond(GroupReplies.JoinError(memberId, error));
        return CoordinatorResult.Nothing;
    }

    private CoordinatorResult Admit(
        ConsumerGroup group, MemberChange change, List<CoordinatorRecord> records, Joined joined, CoordinatorTime now)
    {
        ConsumerMember next = updates.Update(change, records, now, out _);
        joined.Generation = next.Epoch;
        // Also if the answer is an error: the member may be in the log, and its client may never return.
        sessions.Renew(group, next, now);
        return CoordinatorResult.Write(records, joined);
    }

    private ErrorCode Check(
        ConsumerGroup group,
        string memberId,
        JoinGroupRequest request,
        IReadOnlyList<MemberProtocol> protocols)
    {
        bool isKnown = group.Members.ContainsKey(memberId) || group.StaticMember(request.GroupInstanceId) is not null;
        if (!isKnown && group.Members.Count >= options.ConsumerGroupMaxSize)
        {
            return ErrorCode.GroupMaxSizeReached;
        }

        bool isAccepted = options.MigrationPolicy != MigrationPolicy.Disabled
            && request.ProtocolType == ConsumerProtocol.Type
            && protocols.Any(offered => group.ClassicSupporters.Of(offered.Name) == group.ClassicMemberCount);
        return isAccepted ? ErrorCode.None : ErrorCode.InconsistentGroupProtocol;
    }

    private static ConsumerMember WithRequest(
        ConsumerMember before,
        JoinGroupRequest request,
        in RequestContext context,
        IReadOnlyList<MemberProtocol> protocols,
        ConsumerProtocolSubscription subscription) => before with
        {
            InstanceId = request.GroupInstanceId ?? before.InstanceId,
            RackId = string.IsNullOrEmpty(subscription.RackId) ? before.RackId : subscription.RackId,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs,
            Topics = SubscribedTopics.Sorted(subscription.Topics),
            Pattern = "",
            ClientId = context.ClientId,
            ClientHost = context.ClientHost,
            Classic = new ClassicProtocols(request.SessionTimeoutMs, protocols),
        };

    /// <summary>The member was written to the log, and must fetch its assignment next.</summary>
    private sealed class Joined(
        ClassicMemberJoins owner,
        string groupId,
        ConsumerMember member,
        string protocolName,
        ReplyOnce<JoinGroupResponse> reply) : ICoordinatorCompletion
    {
        /// <summary>The epoch of the member, which is the generation for its client.</summary>
        public int Generation { get; set; }

        public void Complete(ErrorCode error, CoordinatorTime now)
        {
            if (error != ErrorCode.None)
            {
                reply.Respond(GroupReplies.JoinError(member.Id, error));
                return;
            }

            if (owner.Find(groupId, member.Id) is { } group)
            {
                owner.AwaitSync(group, member, now);
            }

            reply.Respond(new JoinGroupResponse
            {
                MemberId = member.Id,
                GenerationId = Generation,
                ProtocolType = ConsumerProtocol.Type,
                ProtocolName = protocolName,
            });
        }
    }

    private ConsumerGroup? Find(string groupId, string memberId) =>
        groups.TryFind(groupId, out ConsumerGroup? group) && group.Members.ContainsKey(memberId) ? group : null;

    private void AwaitSync(ConsumerGroup group, ConsumerMember member, CoordinatorTime now)
    {
        sessions.End(group, member, MemberTimerKind.Join);
        sessions.Renew(group, member, now);
        sessions.Await(group, member, MemberTimerKind.Sync, now);
    }
}
