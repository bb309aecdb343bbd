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
    ConsumerSessions sessions,
    GroupCoordinatorOptions options,
    IEntropy entropy)
{
    private const int JoinEpoch = 0;

    /// <summary>
    /// The heartbeat interval for members that wait for others, in milliseconds. It is longer in large groups, so that
    /// there are at most 1000 heartbeats per second.
    /// </summary>
    private const int UnsettledIntervalMs = 500;

    /// <param name="refusal">The error if the request is refused. Then there is nothing to write.</param>
    /// <param name="answered">Called when the state in the response is committed.</param>
    public CoordinatorResult Heartbeat(
        ConsumerGroupHeartbeatRequest request,
        in RequestContext context,
        ConsumerGroupHeartbeatResponse response,
        ICoordinatorCompletion answered,
        CoordinatorTime now,
        out GroupRefusal? refusal)
    {
        var records = new List<CoordinatorRecord>();
        refusal = FindGroup(request, records, now, out ConsumerGroup group);
        if (refusal is null && request.MemberEpoch < JoinEpoch)
        {
            return Leave(group, request, response, answered, now, out refusal);
        }

        if (refusal is not null)
        {
            return CoordinatorResult.Nothing;
        }

        refusal = FindMember(group, request, records, out string formerId, out ConsumerMember member);
        var change = new MemberChange(
            group, formerId, member, Told(member, request, context), Owned(request.TopicPartitions))
        {
            SeesTopic = context.SeesTopic,
        };
        refusal ??= change.Exceeds(options.GroupMetadataBytesMax)
            ? new GroupRefusal(
                ErrorCode.GroupMaxSizeReached,
                $"The members of the consumer group would exceed {options.GroupMetadataBytesMax} bytes of metadata.")
            : TopicPatterns.Check(change);
        if (refusal is not null)
        {
            return CoordinatorResult.Nothing;
        }

        ConsumerMember next = updates.Update(change, records, now, out bool isSettled);
        sessions.Renew(group, next, now);
        response.HeartbeatIntervalMs = IntervalMs(group, request.MemberEpoch == JoinEpoch, isSettled);
        Answer(response, change, next, IsWhole(request));
        return CoordinatorResult.Write(records, answered);
    }

    private int IntervalMs(ConsumerGroup group, bool joins, bool isSettled)
    {
        int interval = options.ConsumerConfig(group.Id).HeartbeatIntervalMs;
        // Classic members give up partitions only after their own next heartbeat and another join, usually seconds
        // later. So a new member first gets the usual interval, as from Apache Kafka. Java's client does not wait for
        // it: it acknowledges its first assignment, also an empty one, at once.
        return isSettled || (joins && group.ClassicMemberCount > 0)
            ? interval
            : Math.Min(interval, Math.Max(UnsettledIntervalMs, group.Members.Count));
    }

    private GroupRefusal? FindGroup(
        ConsumerGroupHeartbeatRequest request,
        List<CoordinatorRecord> records,
        CoordinatorTime now,
        out ConsumerGroup group)
    {
        bool joins = request.MemberEpoch == JoinEpoch;
        group = new ConsumerGroup(request.GroupId);
        if (groups.Reserved.Contains(request.GroupId))
        {
            return NotFound(
                $"Group {request.GroupId} is not a consumer group, but a share or streams group of Apache Kafka.");
        }

        if (!groups.TryFind(request.GroupId, out Group? known))
        {
            return joins ? null : NotFound($"Consumer group {request.GroupId} not found.");
        }

        if (known is ConsumerGroup consumer)
        {
            group = consumer;
            return null;
        }

        if (joins && known.IsEmpty)
        {
            // An unused classic group, whose offsets are kept.
            GroupRecords.AddTombstones(records, known);
            return null;
        }

        if (!joins || known is not ClassicGroup classic)
        {
            return NotFound($"Group {request.GroupId} is not a consumer group.");
        }

        GroupRefusal? refusal = upgrades.Upgrade(classic, records, out group);
        sessions.Resume(group, now);
        return refusal;
    }

    private static GroupRefusal NotFound(string message) => new(ErrorCode.GroupIdNotFound, message);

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
        bool joins = request.MemberEpoch == JoinEpoch;
        ConsumerMember? former = request.InstanceId is null
            ? group.Members.GetValueOrDefault(memberId)
            : group.StaticMember(request.InstanceId);
        if (former is null)
        {
            return !joins ? UnknownMember(group, request)
                : group.Members.Count >= options.ConsumerGroupMaxSize ? new GroupRefusal(
                    ErrorCode.GroupMaxSizeReached,
                    $"The consumer group has reached its maximum capacity of {options.ConsumerGroupMaxSize} members.")
                : null;
        }

        if (former.Id == memberId)
        {
            member = former;
            return CheckEpoch(former, request);
        }

        if (!joins)
        {
            return Fenced(former, request);
        }

        if (former.Epoch != ConsumerMember.AwayEpoch && former.Classic is null)
        {
            return new GroupRefusal(
                ErrorCode.UnreleasedInstanceId,
                $"Static member {memberId} with instance id {request.InstanceId} cannot join the group because the "
                + $"instance id is owned by {former.Id} member.");
        }

        formerId = former.Id;
        member = ConsumerUpdates.Replace(group, former, memberId, records);
        return null;
    }

    private static GroupRefusal? CheckEpoch(ConsumerMember member, ConsumerGroupHeartbeatRequest request)
    {
        int epoch = request.MemberEpoch;
        if (member.State == ConsumerMemberState.Unknown && request.TopicPartitions is not { Count: 0 })
        {
            return new GroupRefusal(
                ErrorCode.FencedMemberEpoch,
                "The consumer group member is in a unknown state. The member must abandon all its partitions and "
                + "rejoin.");
        }

        if (epoch == JoinEpoch || epoch == member.Epoch)
        {
            return null;
        }

        // The response with the member's new epoch may have been lost.
        bool isLate = epoch < member.Epoch
            && epoch == member.PreviousEpoch
            && Owned(request.TopicPartitions) is { } owned
            && ReferenceEquals(owned.Where(partition => member.Assigned.Contains(partition.Id)), owned);
        return isLate ? null : new GroupRefusal(
            ErrorCode.FencedMemberEpoch,
            $"The consumer group member has a {(epoch > member.Epoch ? "greater" : "smaller")} member epoch ({epoch}) "
            + $"than the one known by the group coordinator ({member.Epoch}). The member must abandon all its "
            + "partitions and rejoin.");
    }

    private static GroupRefusal UnknownMember(ConsumerGroup group, ConsumerGroupHeartbeatRequest request) => new(
        ErrorCode.UnknownMemberId,
        request.InstanceId is null
            ? $"Member {request.MemberId} is not a member of group {group.Id}."
            : $"Instance id {request.InstanceId} is unknown.");

    private static GroupRefusal Fenced(ConsumerMember current, ConsumerGroupHeartbeatRequest request) => new(
        ErrorCode.FencedInstanceId,
        $"Static member {request.MemberId} with instance id {request.InstanceId} was fenced by member {current.Id}.");

    private CoordinatorResult Leave(
        ConsumerGroup group,
        ConsumerGroupHeartbeatRequest request,
        ConsumerGroupHeartbeatResponse response,
        ICoordinatorCompletion answered,
        CoordinatorTime now,
        out GroupRefusal? refusal)
    {
        ConsumerMember? member = request.InstanceId is null
            ? group.Members.GetValueOrDefault(request.MemberId)
            : group.StaticMember(request.InstanceId);
        refusal = member is null ? UnknownMember(group, request)
            : member.Id != request.MemberId ? Fenced(member, request)
            : null;
        if (member is null || refusal is not null)
        {
            return CoordinatorResult.Nothing;
        }

        response.MemberId = member.Id;
        response.MemberEpoch = request.MemberEpoch;
        if (request.MemberEpoch != ConsumerMember.AwayEpoch)
        {
            return removals.Remove(group, [member], $"member {member.Id} left", answered, now);
        }

        // The member keeps its partitions until its session expires, so that a restart does not cause a rebalance.
        CoordinatorRecord away = ConsumerGroupRecords.Assignment(group.Id, member with
        {
            Epoch = ConsumerMember.AwayEpoch,
            Assigned = member.Assigned.InEpoch(0),
            PendingRevocation = AssignedPartitions.None,
        });
        return CoordinatorResult.Write([away], answered);
    }

    /// <summary>The member with the data of the request, in which null means no change.</summary>
    private static ConsumerMember Told(
        ConsumerMember member, ConsumerGroupHeartbeatRequest request, in RequestContext context) => member with
        {
            InstanceId = request.InstanceId ?? member.InstanceId,
            RackId = request.RackId ?? member.RackId,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs == -1
                ? member.RebalanceTimeoutMs
                : request.RebalanceTimeoutMs,
            Assignor = request.ServerAssignor ?? member.Assignor,
            Topics = request.SubscribedTopicNames is { } topics ? ConsumerMember.Sorted(topics) : member.Topics,
            Pattern = request.SubscribedTopicRegex ?? member.Pattern,
            ClientId = context.ClientId,
            ClientHost = context.ClientHost,
            Classic = null,
        };

    private static AssignedPartitions? Owned(List<ConsumerGroupHeartbeatRequest.TopicPartitionsData>? told)
    {
        if (told is null)
        {
            return null;
        }

        var partitions = new List<AssignedPartition>();
        foreach (ConsumerGroupHeartbeatRequest.TopicPartitionsData topic in told)
        {
            foreach (int partition in topic.Partitions)
            {
                partitions.Add(new AssignedPartition(new TopicIdPartition(topic.TopicId, partition), 0));
            }
        }

        return AssignedPartitions.Of(partitions);
    }

    /// <summary>
    /// True if the request contains the whole state of the member, because it joins or did not get the last response.
    /// Then the response must contain the whole assignment, too.
    /// </summary>
    private static bool IsWhole(ConsumerGroupHeartbeatRequest request) =>
        request.MemberEpoch == JoinEpoch
        || (request.RebalanceTimeoutMs != -1
            && (request.SubscribedTopicNames is not null || request.SubscribedTopicRegex is not null)
            && request.TopicPartitions is not null);

    private static void Answer(
        ConsumerGroupHeartbeatResponse response, MemberChange change, ConsumerMember next, bool isWhole)
    {
        response.MemberId = next.Id;
        response.MemberEpoch = next.Epoch;
        if (!isWhole && next.Assigned.HasSamePartitions(change.Before.Assigned))
        {
            return;
        }

        response.Assignment = new ConsumerGroupHeartbeatResponse.AssignmentData();
        foreach ((Uuid topic, List<int> partitions) in ConsumerGroupRecords.ByTopic(next.Assigned))
        {
            response.Assignment.TopicPartitions.Add(new() { TopicId = topic, Partitions = partitions });
        }
    }
}
