using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// StreamsGroupHeartbeat, versions 0 and 1 (KIP-1071). A member joins with epoch 0 and its topology, sends its changes,
/// receives its tasks, and leaves with epoch -1, or -2 if it is static and will return. Each method that returns a
/// refusal returns null if the request passes.
/// </summary>
internal sealed class StreamsHeartbeats(
    GroupShardContext context, TopologyPlans plans, MemberSessions<StreamsGroup> sessions)
{
    private readonly StreamsUpdates _updates = new(context, sessions);

    // The group that the last join has created, with what that has noted outside the log, until it is replayed.
    private StreamsGroup? _created;

    /// <param name="records">Gets the records to write; they must be dropped if the request is refused.</param>
    public GroupRefusal? Heartbeat(
        StreamsGroupHeartbeatRequest request,
        in RequestContext sender,
        StreamsHeartbeatResult result,
        List<CoordinatorRecord> records,
        CoordinatorTime now)
    {
        bool joins = request.MemberEpoch == EpochMember.JoinEpoch;
        return HeartbeatRules.FindGroup(
            context.Groups, request.GroupId, joins, static id => new StreamsGroup(id), records, out StreamsGroup group)
            ?? (request.MemberEpoch < EpochMember.JoinEpoch
                ? Leave(group, request, result.Response, records, now)
                : Stay(group, request, sender, result, records, now));
    }

    /// <summary>The group for a record whose id is not in the directory.</summary>
    public StreamsGroup NewGroup(string groupId)
    {
        StreamsGroup group = _created?.Id == groupId ? _created : new StreamsGroup(groupId);
        _created = null;
        return group;
    }

    public void Remove(
        StreamsGroup group, StreamsMember member, string why, List<CoordinatorRecord> records, CoordinatorTime now) =>
        context.Epochs.Remove(group, [member], group.Topology?.RequiredTopics ?? [], why, records, now);

    private GroupRefusal? Stay(
        StreamsGroup group,
        StreamsGroupHeartbeatRequest request,
        in RequestContext sender,
        StreamsHeartbeatResult result,
        List<CoordinatorRecord> records,
        CoordinatorTime now)
    {
        GroupRefusal? ofMember = FindMember(group, request, sender, records, out StreamsMemberChange change);
        StreamsTopology? topology = null;
        if ((ofMember ?? FindTopology(group, request.Topology, records, out topology)) is { } refusal)
        {
            return refusal;
        }

        (TopologyPlan plan, long hash) = plans.Of(group, topology!);
        if (CheckPlan(change, plan) is { } ofPlan)
        {
            return ofPlan;
        }

        _created = context.Groups.Holds(group) ? null : group;
        Note(group, request);
        StreamsGroupConfig config = context.Options.StreamsConfig(group.Id);
        StreamsProgress progress = _updates.Update(change, plan, hash, config, records, now);
        new StreamsResponses(change, progress, plan, hash, config).Fill(result, request, sender.ApiVersion);
        return null;
    }

    private GroupRefusal? FindMember(
        StreamsGroup group,
        StreamsGroupHeartbeatRequest request,
        in RequestContext sender,
        List<CoordinatorRecord> records,
        out StreamsMemberChange change)
    {
        string id = request.MemberId;
        bool joins = request.MemberEpoch == EpochMember.JoinEpoch;
        GroupRefusal? refusal = HeartbeatRules.FindMember(
            group, id, request.InstanceId, joins, context.Options.StreamsGroupMaxSize, out StreamsMember? former);
        former ??= group.Members.GetValueOrDefault(id) ?? new StreamsMember(id);
        StreamsMember member = former.Id == id ? former : former with { Id = id, Epoch = 0, PreviousEpoch = 0 };
        change = new(group, former.Id, member, WithRequest(member, request, sender), Owned(request));
        if (refusal is null && former.Id != id)
        {
            if (group.Members.ContainsKey(id))
            {
                return new GroupRefusal(
                    ErrorCode.InvalidRequest, $"Member {id} is in the group with another instance id.");
            }

            // A static member has returned with a new id, and gets the state of the previous one.
            group.AddMemberTombstones(records, former.Id);
            records.Add(StreamsGroupRecords.Member(group.Id, member));
            records.Add(group.TargetRecord(id, group.Target(former.Id)));
            records.Add(StreamsGroupRecords.Assignment(group.Id, member));
        }

        return refusal
            ?? CheckEpoch(change, request.MemberEpoch)
            ?? HeartbeatRules.CheckBytes(group, change.Growth, context.Options.GroupMetadataBytesMax);
    }

    private static GroupRefusal? CheckEpoch(StreamsMemberChange change, int epoch) =>
        change.Before.State == MemberState.Unknown && change.Owned is not { Count: 0 }
            ? new GroupRefusal(
                ErrorCode.FencedMemberEpoch,
                "The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.")
            : HeartbeatRules.CheckEpoch(
                change.Group, change.Before, epoch, change.Owned?.Items.All(change.Before.Assigned.Contains) == true);

    /// <summary>
    /// The first topology stays that of the group until the group is deleted, as in Apache Kafka 4.4.
    /// </summary>
    private static GroupRefusal? FindTopology(
        StreamsGroup group,
        StreamsGroupHeartbeatRequest.TopologyData? sent,
        List<CoordinatorRecord> records,
        out StreamsTopology? topology)
    {
        topology = group.Topology;
        if (topology is not null)
        {
            return sent is null || sent.Epoch < topology.Epoch || topology.Is(StreamsTopology.From(sent))
                ? null
                : new GroupRefusal(ErrorCode.InvalidRequest, "Topology updates are not supported yet.");
        }

        if (sent is null)
        {
            return new GroupRefusal(ErrorCode.FencedMemberEpoch, "The group has no topology. The member must rejoin.");
        }

        topology = StreamsTopology.From(sent);
        records.Add(StreamsGroupRecords.Topology(group.Id, topology));
        return topology.Value.ToBytes(0).Length is var bytes and > TopologyRules.BytesMax
            ? new GroupRefusal(
                ErrorCode.StreamsInvalidTopology,
                $"The topology has {bytes} bytes; at most {TopologyRules.BytesMax} are allowed.")
            : null;
    }

    private static GroupRefusal? CheckPlan(StreamsMemberChange change, TopologyPlan plan)
    {
        if (plan.Problem is { } problem)
        {
            return problem.Status is null ? new GroupRefusal(ErrorCode.StreamsInvalidTopology, problem.Detail) : null;
        }

        foreach (TaskId task in (change.Owned ?? AssignedTasks.None).Items.Select(static task => task.Id))
        {
            // A member may still have a task of a topic that was recreated with fewer partitions.
            int count = plan.TaskCountOf(task.Subtopology);
            if ((task.Partition < 0 || task.Partition >= count) && !change.Before.Holds(task))
            {
                return new GroupRefusal(ErrorCode.InvalidRequest, count == 0
                    ? $"Subtopology {task.Subtopology} does not exist in the topology."
                    : $"Task {task.Partition} for subtopology {task.Subtopology} is invalid. Number of tasks for this "
                        + $"subtopology: {count}");
            }
        }

        return null;
    }

    /// <summary>Keeps what a request says and the log does not contain.</summary>
    private static void Note(StreamsGroup group, StreamsGroupHeartbeatRequest request)
    {
        if (group.IsEmpty)
        {
            group.ShutdownRequester = null;
        }

        group.ShutdownRequester ??= request.ShutdownApplication ? request.MemberId : null;
        if (group.Reports.Count > group.Members.Count)
        {
            // The records with which some have joined could not be written.
            group.Reports.RemoveAllBut(group.Members.ContainsKey);
        }

        group.Reports.Update(request.MemberId, Offsets(request.TaskOffsets), Offsets(request.TaskEndOffsets));

        static TaskOffset[]? Offsets(List<StreamsGroupHeartbeatRequest.TaskOffset>? reported) => reported?
            .Select(static offset => new TaskOffset(new TaskId(offset.SubtopologyId, offset.Partition), offset.Offset))
            .OrderBy(static offset => offset.Id)
            .ToArray();
    }

    private GroupRefusal? Leave(
        StreamsGroup group,
        StreamsGroupHeartbeatRequest request,
        StreamsGroupHeartbeatResponse response,
        List<CoordinatorRecord> records,
        CoordinatorTime now)
    {
        if (HeartbeatRules.FindLeaving(
            group, request.MemberId, request.InstanceId, out StreamsMember? member) is { } refusal)
        {
            return refusal;
        }

        Note(group, request);
        (response.MemberId, response.MemberEpoch, response.Status) = (member!.Id, request.MemberEpoch, []);
        if (request.MemberEpoch == EpochMember.LeaveEpoch)
        {
            string how = request.ShutdownApplication ? " and requested a shutdown of the application" : "";
            Remove(group, member, $"member {member.Id} left{how}", records, now);
            return null;
        }

        // The member keeps its tasks until its session expires, so that a restart does not cause a rebalance.
        records.Add(StreamsGroupRecords.Assignment(group.Id, member with
        {
            Epoch = EpochMember.AwayEpoch,
            Assigned = member.Assigned.InEpoch(0),
            PendingRevocation = AssignedTasks.None,
        }));
        return null;
    }

    /// <summary>The member with the data of the request, in which null means no change.</summary>
    private static StreamsMember WithRequest(
        StreamsMember member, StreamsGroupHeartbeatRequest request, in RequestContext sender) => member with
        {
            InstanceId = request.InstanceId ?? member.InstanceId,
            RackId = request.RackId ?? member.RackId,
            RebalanceTimeoutMs =
                request.RebalanceTimeoutMs == -1 ? member.RebalanceTimeoutMs : request.RebalanceTimeoutMs,
            ClientId = sender.ClientId,
            ClientHost = sender.ClientHost,
            TopologyEpoch = request.Topology?.Epoch ?? member.TopologyEpoch,
            ProcessId = request.ProcessId ?? member.ProcessId,
            Endpoint = request.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port)
                : request.MemberEpoch == EpochMember.JoinEpoch ? null
                : member.Endpoint,
            Tags = request.ClientTags?
                .Select(static tag => (tag.Key, tag.Value))
                .OrderBy(static tag => tag.Key, StringComparer.Ordinal)
                .ToArray() ?? member.Tags,
        };

    private static AssignedTasks? Owned(StreamsGroupHeartbeatRequest request) =>
        request is { ActiveTasks: { } active, StandbyTasks: { } standby, WarmupTasks: { } warmup }
            ? AssignedTasks.Of(active, standby, warmup, static tasks => (tasks.SubtopologyId, tasks.Partitions))
            : null;
}
