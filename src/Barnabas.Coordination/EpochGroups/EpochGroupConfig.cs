namespace Barnabas.Coordination;

/// <summary>
/// The dynamic configuration of a consumer, share or streams group. Its keys begin with the kind of the group, as in
/// <c>consumer.session.timeout.ms</c>.
/// </summary>
public record EpochGroupConfig
{
    public static EpochGroupConfig Default { get; } = new();

    /// <summary><c>session.timeout.ms</c>: a member is removed after so long without a heartbeat.</summary>
    public int SessionTimeoutMs { get; init; } = 45_000;

    /// <summary><c>heartbeat.interval.ms</c>, which is sent to the members.</summary>
    public int HeartbeatIntervalMs { get; init; } = 5_000;

    /// <summary>
    /// <c>assignment.interval.ms</c>: the minimum time between two assignments (KIP-1263), so that one
    /// assignment covers all members that join and leave meanwhile. With 0 there is one for each change.
    /// </summary>
    public int AssignmentIntervalMs { get; init; } = 1_000;

    /// <summary>
    /// <c>assignor.offload.enable</c>: whether assignments of large groups are computed on another thread.
    /// </summary>
    public bool OffloadsAssignor { get; init; } = true;
}
