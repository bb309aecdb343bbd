using Barnabas.Protocol;
using CurrentValue = Barnabas.Protocol.StreamsGroupCurrentMemberAssignmentValue;

namespace Barnabas.Coordination;

/// <summary>The records of streams groups, as Apache Kafka 4.4 writes them; all values have version 0.</summary>
internal static class StreamsGroupRecords
{
    private const short GroupType = 17;
    private const short MemberType = 19;
    private const short TopologyType = 23;

    public static bool Serves(short recordType) => recordType is GroupType or (>= MemberType and <= TopologyType);

    /// <summary>The group epoch and what it was incremented for.</summary>
    /// <param name="validatedTopologyEpoch">-1 if the topics do not fit the topology.</param>
    public static CoordinatorRecord Group(
        StreamsGroup group,
        int epoch,
        long metadataHash,
        int validatedTopologyEpoch,
        List<StreamsGroupMetadataValue.LastAssignmentConfig>? configs) => Write(
        new StreamsGroupMetadataKey { GroupId = group.Id },
        new StreamsGroupMetadataValue
        {
            Epoch = epoch,
            MetadataHash = metadataHash,
            ValidatedTopologyEpoch = validatedTopologyEpoch,
            LastAssignmentConfigs = configs,
            // The state of Apache Kafka's plugin for topology descriptions, in case the group returns there.
            StoredDescriptionTopologyEpoch = group.Metadata.StoredDescriptionTopologyEpoch,
            FailedDescriptionTopologyEpoch = group.Metadata.FailedDescriptionTopologyEpoch,
        });

    public static CoordinatorRecord Topology(string groupId, StreamsTopology topology) =>
        Write(new StreamsGroupTopologyKey { GroupId = groupId }, topology.Value);

    public static CoordinatorRecord Member(string groupId, StreamsMember member) => Write(
        new StreamsGroupMemberMetadataKey { GroupId = groupId, MemberId = member.Id },
        new StreamsGroupMemberMetadataValue
        {
            InstanceId = member.InstanceId,
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            TopologyEpoch = member.TopologyEpoch,
            ProcessId = member.ProcessId,
            UserEndpoint = member.Endpoint is var (host, port) ? new() { Host = host, Port = port } : null,
            ClientTags =
            [
                .. member.Tags.Select(static tag =>
                    new StreamsGroupMemberMetadataValue.KeyValue { Key = tag.Key, Value = tag.Value }),
            ],
        });

    /// <summary>The current assignment of a member.</summary>
    public static CoordinatorRecord Assignment(string groupId, StreamsMember member) => Write(
        new StreamsGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = member.Id },
        new CurrentValue
        {
            MemberEpoch = member.Epoch,
            PreviousMemberEpoch = member.PreviousEpoch,
            State = (sbyte)(member.State == MemberState.Unknown ? member.State : member.State + 1),
            ActiveTasks = Current(member.Assigned, TaskRole.Active),
            StandbyTasks = Current(member.Assigned, TaskRole.Standby),
            WarmupTasks = Current(member.Assigned, TaskRole.Warmup),
            ActiveTasksPendingRevocation = Current(member.PendingRevocation, TaskRole.Active),
            StandbyTasksPendingRevocation = Current(member.PendingRevocation, TaskRole.Standby),
            WarmupTasksPendingRevocation = Current(member.PendingRevocation, TaskRole.Warmup),
        });

    /// <summary>The states of members are numbered from 1 in these records.</summary>
    public static MemberState StateOf(sbyte stored) =>
        stored is >= 1 and <= 3 ? (MemberState)(stored - 1) : MemberState.Unknown;

    /// <summary>The target assignment of a member.</summary>
    public static CoordinatorRecord Target(string groupId, string memberId, AssignedTasks target)
    {
        return Write(
            new StreamsGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId },
            new StreamsGroupTargetAssignmentMemberValue
            {
                ActiveTasks = Listed(TaskRole.Active),
                StandbyTasks = Listed(TaskRole.Standby),
                WarmupTasks = Listed(TaskRole.Warmup),
            });

        List<StreamsGroupTargetAssignmentMemberValue.TaskIds> Listed(TaskRole role) => target.BySubtopology(
            role,
            static (id, numbers) =>
                new StreamsGroupTargetAssignmentMemberValue.TaskIds { SubtopologyId = id, Partitions = numbers });
    }

    public static CoordinatorRecord TargetEpoch(string groupId, int epoch, long assignedAtMs) => Write(
        new StreamsGroupTargetAssignmentMetadataKey { GroupId = groupId },
        new StreamsGroupTargetAssignmentMetadataValue { AssignmentEpoch = epoch, AssignmentTimestamp = assignedAtMs });

    private static List<CurrentValue.TaskIds> Current(AssignedTasks tasks, TaskRole role) =>
        tasks.BySubtopology(role, (id, numbers) =>
        {
            var listed = new CurrentValue.TaskIds { SubtopologyId = id, Partitions = numbers };
            if (role == TaskRole.Active)
            {
                listed.AssignmentEpochs = numbers.ConvertAll(number => tasks.Find(new TaskId(id, number))!.Value.Epoch);
            }

            return listed;
        });

    private static CoordinatorRecord Write(IRecordMessage key, IRecordMessage value) =>
        new(key, new MessageAndVersion(value, 0));
}
