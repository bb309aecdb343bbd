namespace Barnabas.Client;

/// <summary>The part of a member description that only streams groups have (KIP-1071).</summary>
/// <param name="ProcessId">The id of the process. Members of one process share its state directory.</param>
/// <param name="Tasks">The tasks that the member has now.</param>
/// <param name="TargetTasks">The tasks that the member has once it reaches the group epoch.</param>
public sealed record StreamsMemberDescription(string ProcessId, StreamsTasks Tasks, StreamsTasks TargetTasks)
{
    /// <summary>The epoch of the topology that the member runs.</summary>
    public int TopologyEpoch { get; init; }

    /// <summary>The <c>host:port</c> at which the process serves interactive queries; null if it has none.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The client tags, such as the rack or zone of the process.</summary>
    public IReadOnlyDictionary<string, string> ClientTags { get; init; } = new Dictionary<string, string>();

    /// <summary>For each task, the sum of its changelog offsets, as far as the member has reported them.</summary>
    public IReadOnlyDictionary<StreamsTaskId, long> TaskOffsets { get; init; } = new Dictionary<StreamsTaskId, long>();

    /// <summary>
    /// For each task, the sum of the end offsets of its changelogs, as far as the member has reported them.
    /// </summary>
    public IReadOnlyDictionary<StreamsTaskId, long> TaskEndOffsets { get; init; } =
        new Dictionary<StreamsTaskId, long>();
}
