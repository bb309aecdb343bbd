using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// ConsumerGroupHeartbeat, versions 0 and 1 (KIP-848). A member joins with epoch 0, sends its changes, receives its
/// assignment, and leaves with epoch -1, or -2 if it is static and will return.
/// </summary>
internal sealed class ConsumerHeartbeats(
    GroupDirectory groups,
    GroupUpgrades upgrades,
    ConsumerUpdates updates,
    ConsumerRemovals removals,
    MemberSessions<ConsumerGroup> sessions,
    GroupCoordinatorOptions options,
    IEntropy entropy)
{
    /// <param name="refusal">The error if the request is refused. Then there is nothing to write.</param>
    /// <param name="completion">Called when the state in the response is committed.</param>
    public CoordinatorResult Heartbeat(
        ConsumerGroupHeartbeatRequest request,
        in RequestContext context,
        ConsumerGroupHeartbeatResponse response,
        ICoordinatorCompletion completion,
        CoordinatorTime now,
        out GroupRefusal? refusal)
    {
        var records = new List<CoordinatorRecord>();
        refusal = FindGroup(request, records, now, out ConsumerGroup group);
        if (refusal is null && request.MemberEpoch < EpochMember.JoinEpoch)
        {
            return Leave(group, request, response, completion, now, out refusal);
        }

        if (refusal is not null)
        {
            return CoordinatorResult.Nothing;
        }

        refusal = FindMember(group, request, records, out string formerId, out ConsumerMember member);
        var change = new MemberChange(
            group, formerId, member, WithRequest(member, request, context), Owned(request.TopicPartitions))
        {
            SeesTopic = context.SeesTopic,
        };
        refusal ??= HeartbeatRules.CheckBytes(group, change.Growth, options.GroupMetadataBytesMax)
            ?? TopicPatterns.Check(change);
        if (refusal is not null)
        {
            return CoordinatorResult.Nothing;
        }

        ConsumerMember next = updates.Update(change, records, now, out bool isSettled);
        sessions.Renew(group, next, now);
        response.HeartbeatIntervalMs = IntervalMs(group, request.MemberEpoch == EpochMember.JoinEpoch, isSettled);
        FillResponse(response, change, next, IsWhole(request));
        return CoordinatorResult.Write(records, completion);
    }

    private int IntervalMs(ConsumerGroup group, bool joins, bool isSettled)
    {
        // Classic members give up partitions only after their own next heartbeat and another join, usually seconds
        // later. So a new member first gets the usual interval, as from Apache Kafka. Java's client does not wait for
        // it: it acknowledges its first assignment, also an empty one, at once.
        return HeartbeatRules.IntervalMs(
            group, options.ConsumerConfig(group.Id), isSettled || (joins && group.ClassicMemberCount > 0));
    }

    private GroupRefusal? FindGroup(
        ConsumerGroupHeartbeatRequest request,
        List<CoordinatorRecord> records,
        CoordinatorTime now,
        out ConsumerGroup group)
    {
        bool joins = request.MemberEpoch == EpochMember.JoinEpoch;
        if (!joins || !groups.TryFind(request.GroupId, out ClassicGroup? classic) || classic.IsEmpty)
        {
            return HeartbeatRules.FindGroup(
                groups, request.GroupId, joins, static id => new ConsumerGroup(id), records, out group);
        }

        GroupRefusal? refusal = upgrades.Upgrade(classic, records, out group);
        sessions.Resume(group, now);
        return refusal;
    }

    private GroupRefusal? FindMember(
        ConsumerGroup group,
        ConsumerGroupHeartbeatRequest request,
        List<CoordinatorRecord> records,
        out string formerId,
        out ConsumerMember member)
    {
        string memberId = request.MemberId.Length > 0 ? request.MemberId : Uuid.Random(entropy).ToString();
        formerId = memberId;
        member = new ConsumerMember(memberId);
        bool joins = request.MemberEpoch == EpochMember.JoinEpoch;
        GroupRefusal? refusal = HeartbeatRules.FindMember(
            group, memberId, request.InstanceId, joins, options.ConsumerGroupMaxSize, out ConsumerMember? former);
        if (refusal is not null || former is null)
        {
            return refusal;
        }

        if (former.Id == memberId)
        {
            member = former;
            return CheckEpoch(group, former, request);
        }

        formerId = former.Id;
        member = ConsumerUpdates.Replace(group, former, memberId, records);
        return null;
    }

    private static GroupRefusal? CheckEpoch(
        ConsumerGroup group, ConsumerMember member, ConsumerGroupHeartbeatRequest request)
    {
        int epoch = request.MemberEpoch;
        if (member.State == MemberState.Unknown && request.TopicPartitions is not { Count: 0 })
        {
            return new GroupRefusal(
                ErrorCode.FencedMemberEpoch,
                "The consumer group member is in a unknown state. The member must abandon all its partitions and "
                + "rejoin.");
        }

        bool ownsOnlyAssigned = epoch < member.Epoch
            && Owned(request.TopicPartitions) is { } owned
            && ReferenceEquals(owned.Where(partition => member.Assigned.Contains(partition.Id)), owned);
        return HeartbeatRules.CheckEpoch(group, member, epoch, ownsOnlyAssigned);
    }

    private CoordinatorResult Leave(
        ConsumerGroup group,
        ConsumerGroupHeartbeatRequest request,
        ConsumerGroupHeartbeatResponse response,
        ICoordinatorCompletion completion,
        CoordinatorTime now,
        out GroupRefusal? refusal)
    {
        refusal = HeartbeatRules.FindLeaving(group, request.MemberId, request.InstanceId, out ConsumerMember? member);
        if (member is null || refusal is not null)
        {
            return CoordinatorResult.Nothing;
        }

        response.MemberId = member.Id;
        response.MemberEpoch = request.MemberEpoch;
        if (request.MemberEpoch != EpochMember.AwayEpoch)
        {
            return removals.Remove(group, [member], $"member {member.Id} left", completion, now);
        }

        // The member keeps its partitions until its session expires, so that a restart does not cause a rebalance.
        CoordinatorRecord away = ConsumerGroupRecords.Assignment(group.Id, member with
        {
            Epoch = EpochMember.AwayEpoch,
            Assigned = member.Assigned.InEpoch(0),
            PendingRevocation = AssignedPartitions.None,
        });
        return CoordinatorResult.Write([away], completion);
    }

    /// <summary>The member with the data of the request, in which null means no change.</summary>
    private static ConsumerMember WithRequest(
        ConsumerMember member, ConsumerGroupHeartbeatRequest request, in RequestContext context) => member with
        {
            InstanceId = request.InstanceId ?? member.InstanceId,
            RackId = request.RackId ?? member.RackId,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs == -1
                ? member.RebalanceTimeoutMs
                : request.RebalanceTimeoutMs,
            Assignor = request.ServerAssignor ?? member.Assignor,
            Topics = request.SubscribedTopicNames is { } topics ? SubscribedTopics.Sorted(topics) : member.Topics,
            Pattern = request.SubscribedTopicRegex ?? member.Pattern,
            ClientId = context.ClientId,
            ClientHost = context.ClientHost,
            Classic = null,
        };

    private static AssignedPartitions? Owned(List<ConsumerGroupHeartbeatRequest.TopicPartitionsData>? reported) =>
        reported is null ? null : AssignedPartitions.Of(reported, static topic => (topic.TopicId, topic.Partitions));

    /// <summary>
    /// True if the request contains the whole state of the member, because it joins or did not get the last response.
    /// Then the response must contain the whole assignment, too.
    /// </summary>
    private static bool IsWhole(ConsumerGroupHeartbeatRequest request) =>
        request.MemberEpoch == EpochMember.JoinEpoch
        || (request.RebalanceTimeoutMs != -1
            && (request.SubscribedTopicNames is not null || request.SubscribedTopicRegex is not null)
            && request.TopicPartitions is not null);

    private static void FillResponse(
        ConsumerGroupHeartbeatResponse response, MemberChange change, ConsumerMember next, bool isWhole)
    {
        response.MemberId = next.Id;
        response.MemberEpoch = next.Epoch;
        if (!isWhole && next.Assigned.HasSamePartitions(change.Before.Assigned))
        {
            return;
        }

        response.Assignment = new ConsumerGroupHeartbeatResponse.AssignmentData();
        foreach ((Uuid topic, List<int> partitions) in next.Assigned.ByTopic())
        {
            response.Assignment.TopicPartitions.Add(new() { TopicId = topic, Partitions = partitions });
        }
    }
}
