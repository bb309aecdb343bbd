using Barnabas.Kernel;
using Barnabas.Protocol;
using CurrentValue = Barnabas.Protocol.StreamsGroupCurrentMemberAssignmentValue;

namespace Barnabas.Coordination;

/// <summary>Applies the records of streams groups. Any record of a member can create it.</summary>
internal static class StreamsGroupReplay
{
    public static RecordSubject SubjectOf(IRecordMessage key) => key switch
    {
        StreamsGroupMetadataKey of => new(of.GroupId, IsGroup: true),
        StreamsGroupTopologyKey of => new(of.GroupId),
        StreamsGroupMemberMetadataKey of => new(of.GroupId, of.MemberId),
        StreamsGroupTargetAssignmentMetadataKey of => new(of.GroupId),
        StreamsGroupTargetAssignmentMemberKey of => new(of.GroupId),
        StreamsGroupCurrentMemberAssignmentKey of => new(of.GroupId),
        _ => throw new InvariantBrokenException("only served records are replayed"),
    };

    public static void Apply(StreamsGroup group, CoordinatorRecord record)
    {
        switch (record.Key, record.Value?.Message)
        {
            case (_, StreamsGroupMetadataValue metadata):
                (group.Metadata, group.Epoch, group.MetadataHash) = (metadata, metadata.Epoch, metadata.MetadataHash);
                break;
            case (StreamsGroupTopologyKey, var topology):
                group.Topology = topology is null ? null : new StreamsTopology((StreamsGroupTopologyValue)topology);
                break;
            case (StreamsGroupMemberMetadataKey key, StreamsGroupMemberMetadataValue metadata):
                group.Put(With(MemberOf(group, key.MemberId), metadata));
                break;
            case (StreamsGroupMemberMetadataKey key, null):
                group.Remove(key.MemberId);
                group.Reports.Remove(key.MemberId);
                break;
            case (_, StreamsGroupTargetAssignmentMetadataValue target):
                group.SetAssignmentEpoch(target.AssignmentEpoch, target.AssignmentTimestamp);
                break;
            case (StreamsGroupTargetAssignmentMemberKey key, var target):
                group.SetTarget(key.MemberId, Target((StreamsGroupTargetAssignmentMemberValue?)target));
                break;
            case (StreamsGroupCurrentMemberAssignmentKey key, CurrentValue current):
                group.Put(With(MemberOf(group, key.MemberId), current));
                break;
            case (StreamsGroupCurrentMemberAssignmentKey key, null) when group.Members.ContainsKey(key.MemberId):
                // The other tombstones of the member follow. Its tasks are free from here on.
                group.Put(With(group.Members[key.MemberId], new CurrentValue { MemberEpoch = EpochMember.LeaveEpoch }));
                break;
        }
    }

    private static StreamsMember MemberOf(StreamsGroup group, string memberId) =>
        group.Members.GetValueOrDefault(memberId) ?? new StreamsMember(memberId);

    private static StreamsMember With(StreamsMember member, StreamsGroupMemberMetadataValue value) => member with
    {
        InstanceId = value.InstanceId,
        RackId = value.RackId,
        ClientId = value.ClientId,
        ClientHost = value.ClientHost,
        RebalanceTimeoutMs = value.RebalanceTimeoutMs,
        TopologyEpoch = value.TopologyEpoch,
        ProcessId = value.ProcessId,
        Endpoint = value.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port) : null,
        Tags = [.. value.ClientTags.Select(static tag => (tag.Key, tag.Value))],
    };

    private static StreamsMember With(StreamsMember member, CurrentValue value) => member with
    {
        Epoch = value.MemberEpoch,
        PreviousEpoch = value.PreviousMemberEpoch,
        State = StreamsGroupRecords.StateOf(value.State),
        Assigned = Current(value.MemberEpoch, value.ActiveTasks, value.StandbyTasks, value.WarmupTasks),
        PendingRevocation = Current(
            value.MemberEpoch,
            value.ActiveTasksPendingRevocation,
            value.StandbyTasksPendingRevocation,
            value.WarmupTasksPendingRevocation),
    };

    // Older records do not contain the epochs; the member's own epoch is safe then. An absent static member has -2.
    private static AssignedTasks Current(
        int memberEpoch,
        List<CurrentValue.TaskIds> active,
        List<CurrentValue.TaskIds> standby,
        List<CurrentValue.TaskIds> warmup) =>
        AssignedTasks.Of(
            active,
            standby,
            warmup,
            static tasks => (tasks.SubtopologyId, tasks.Partitions),
            (tasks, place) => tasks.AssignmentEpochs?.Count == tasks.Partitions.Count
                ? tasks.AssignmentEpochs[place]
                : Math.Max(memberEpoch, 0));

    private static AssignedTasks? Target(StreamsGroupTargetAssignmentMemberValue? value) => value is null
        ? null
        : AssignedTasks.Of(
            value.ActiveTasks,
            value.StandbyTasks,
            value.WarmupTasks,
            static tasks => (tasks.SubtopologyId, tasks.Partitions));
}
