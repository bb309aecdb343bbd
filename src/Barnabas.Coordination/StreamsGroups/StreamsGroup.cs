using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>A streams group (KIP-1071): its topology, and which members hold each task.</summary>
internal sealed class StreamsGroup : EpochGroup<StreamsMember, AssignedTasks>
{
    private readonly Dictionary<TaskId, List<StreamsMember>> _holders = [];

    public StreamsGroup(string id)
        : base(id, AssignedTasks.None)
    {
        // As in Apache Kafka, which writes no record for it: members have this epoch until the first assignment.
        SetAssignmentEpoch(Epoch, assignedAtMs: 0);
    }

    public override GroupKind Kind => GroupKind.Streams;

    public override string ProtocolType => TypeName;

    public override EpochGroupState State =>
        IsEmpty || Topology?.Epoch == Metadata.ValidatedTopologyEpoch ? base.State : EpochGroupState.NotReady;

    /// <summary>Null only while the group is created or deleted.</summary>
    public StreamsTopology? Topology { get; set; }

    /// <summary>The last record with the epoch of the group; it must not be changed.</summary>
    public StreamsGroupMetadataValue Metadata { get; set; } = new();

    public EndpointTable Endpoints { get; } = new();

    /// <summary>The topology applied to the topics with this hash; not in the log.</summary>
    public (TopologyPlan Plan, long Hash)? Planned { get; set; }

    /// <summary>Not in the log.</summary>
    public TaskOffsetReports Reports { get; } = new();

    /// <summary>The end of the initial rebalance delay; not in the log.</summary>
    public MonotonicTime? DelayedUntil { get; set; }

    /// <summary>The member that has asked all to stop, until the group is empty; not in the log.</summary>
    public string? ShutdownRequester { get; set; }

    /// <summary>The members that may be running a task, in any role.</summary>
    public IReadOnlyList<StreamsMember> HoldersOf(TaskId task) => _holders.GetValueOrDefault(task) ?? [];

    /// <summary>Apache Kafka knows this state only with an underscore, although its tools send it without.</summary>
    public override bool IsInState(ReadOnlySpan<char> name) => base.IsInState(name)
        || (State == EpochGroupState.NotReady && name.Equals("not_ready", StringComparison.OrdinalIgnoreCase));

    public override bool IsSubscribedTo(string topic) => !IsEmpty && Topology?.ReaderOf(topic) is not null;

    public override bool HasHadSince(string memberId, int epoch, string topic, TopicIdPartition partition) =>
        Topology?.ReaderOf(topic) is { } subtopology
        && TryGetMember(memberId, out StreamsMember? member)
        && epoch >= member.ActiveSince(new TaskId(subtopology, partition.Partition));

    public override bool IsSameTarget(AssignedTasks left, AssignedTasks right) => left.HasSameTasks(right);

    public override CoordinatorRecord EpochRecord(int epoch, long metadataHash) => StreamsGroupRecords.Group(
        this, epoch, metadataHash, Metadata.ValidatedTopologyEpoch, Metadata.LastAssignmentConfigs);

    public override CoordinatorRecord AssignmentEpochRecord(int epoch, long assignedAtMs) =>
        StreamsGroupRecords.TargetEpoch(Id, epoch, assignedAtMs);

    public override CoordinatorRecord TargetRecord(string memberId, AssignedTasks target) =>
        StreamsGroupRecords.Target(Id, memberId, target);

    public override void AddMemberTombstones(List<CoordinatorRecord> records, string memberId)
    {
        records.Add(new(new StreamsGroupCurrentMemberAssignmentKey { GroupId = Id, MemberId = memberId }, null));
        records.Add(new(new StreamsGroupTargetAssignmentMemberKey { GroupId = Id, MemberId = memberId }, null));
        records.Add(new(new StreamsGroupMemberMetadataKey { GroupId = Id, MemberId = memberId }, null));
    }

    // Only an empty group is deleted.
    public override void AddTombstones(List<CoordinatorRecord> records)
    {
        Invariant.That(IsEmpty);
        records.Add(new(new StreamsGroupTargetAssignmentMetadataKey { GroupId = Id }, null));
        records.Add(new(new StreamsGroupMetadataKey { GroupId = Id }, null));
        records.Add(new(new StreamsGroupTopologyKey { GroupId = Id }, null));
    }

    protected override void Index(StreamsMember member, int change)
    {
        Endpoints.Count(member, change);
        foreach (AssignedTask task in member.Assigned.Items.Concat(member.PendingRevocation.Items))
        {
            if (!_holders.TryGetValue(task.Id, out List<StreamsMember>? holders))
            {
                _holders.Add(task.Id, holders = new List<StreamsMember>(1));
            }

            holders.RemoveAll(holder => holder.Id == member.Id);
            if (change > 0)
            {
                holders.Add(member);
            }
            else if (holders.Count == 0)
            {
                _holders.Remove(task.Id);
            }
        }
    }
}
