namespace Barnabas.Coordination;

/// <summary>The state of a member of a streams group (KIP-1071): one thread of an application.</summary>
internal sealed record StreamsMember(string Id) : EpochMember(Id)
{
    private const int BytesOfTag = 100;

    public int TopologyEpoch { get; init; } = -1;

    /// <summary>The same for all members that share a state directory.</summary>
    public string ProcessId { get; init; } = "";

    /// <summary>Where its process serves interactive queries; null if it does not.</summary>
    public (string Host, ushort Port)? Endpoint { get; init; }

    /// <summary>Sorted by key.</summary>
    public (string Key, string Value)[] Tags { get; init; } = [];

    /// <summary>The tasks that the member may run.</summary>
    public AssignedTasks Assigned { get; init; } = AssignedTasks.None;

    /// <summary>The tasks that it must give up in these roles, and may still be running.</summary>
    public AssignedTasks PendingRevocation { get; init; } = AssignedTasks.None;

    public override long Bytes =>
        ClassicMember.MeasureBytes(Id, InstanceId, ClientId, ClientHost, [])
        + (2L * (ProcessId.Length + (RackId?.Length ?? 0) + (Endpoint?.Host.Length ?? 0)))
        + Tags.Sum(static tag => BytesOfTag + (2L * (tag.Key.Length + tag.Value.Length)));

    /// <summary>Compares what an assignor may depend on.</summary>
    public bool HasSamePlacement(StreamsMember other) =>
        TopologyEpoch == other.TopologyEpoch
        && ProcessId == other.ProcessId
        && RackId == other.RackId
        && Tags.AsSpan().SequenceEqual(other.Tags);

    public bool HasSameMetadata(StreamsMember other) =>
        HasSamePlacement(other)
        && (InstanceId, ClientId, ClientHost, RebalanceTimeoutMs, Endpoint)
        == (other.InstanceId, other.ClientId, other.ClientHost, other.RebalanceTimeoutMs, other.Endpoint);

    public bool HasSameAssignment(StreamsMember other) =>
        (Epoch, PreviousEpoch, State) == (other.Epoch, other.PreviousEpoch, other.State)
        && Assigned.Is(other.Assigned)
        && PendingRevocation.Is(other.PendingRevocation);

    /// <summary>True if it may be running the task in any role.</summary>
    public bool Holds(TaskId task) => (Assigned.Find(task) ?? PendingRevocation.Find(task)) is not null;

    /// <summary>
    /// The epoch since which it has the task as an active one; null if it has not, or has given it up.
    /// </summary>
    public int? ActiveSince(TaskId task) =>
        Assigned.Find(task) is { Role: TaskRole.Active } assigned ? assigned.Epoch
        : PendingRevocation.Find(task) is { Role: TaskRole.Active } revoked ? revoked.Epoch
        : null;
}
