namespace Barnabas.Client;

/// <summary>A group as its coordinator describes it.</summary>
/// <param name="GroupId">The group id.</param>
/// <param name="State">The state, such as <c>Stable</c>; <c>Dead</c> if the group does not exist.</param>
/// <param name="ProtocolType">The protocol type, such as <c>consumer</c>.</param>
/// <param name="Protocol">The name of the assignor.</param>
/// <param name="Members">The members.</param>
public sealed record GroupDescription(
    string GroupId, string State, string ProtocolType, string Protocol, IReadOnlyList<GroupMemberDescription> Members)
{
    /// <summary><c>classic</c>, <c>consumer</c> (KIP-848), <c>share</c> or <c>streams</c>.</summary>
    public string Type { get; init; } = "classic";

    /// <summary>The group epoch, which increases with every change of the group; -1 for a classic group.</summary>
    public int Epoch { get; init; } = -1;

    /// <summary>
    /// The group epoch for which the target assignment was computed, at most <see cref="Epoch"/>; -1 if that is
    /// unknown, as for a classic group.
    /// </summary>
    public int TargetAssignmentEpoch { get; init; } = -1;

    /// <summary>
    /// Why the group has last rebalanced; null if that is unknown. Only coordinators of Barnabas report it, for the
    /// rebalances since they took over the group.
    /// </summary>
    public string? LastRebalanceReason { get; init; }

    /// <summary>When the group has last rebalanced; null if that is unknown.</summary>
    public DateTimeOffset? LastRebalanceTime { get; init; }

    /// <summary>The subtopologies of a streams group; empty for other groups.</summary>
    public IReadOnlyList<StreamsSubtopologyDescription> Subtopologies { get; init; } = [];

    /// <summary>The epoch of the topology of a streams group; -1 for other groups.</summary>
    public int TopologyEpoch { get; init; } = -1;

    /// <summary>
    /// Why a streams group cannot have tasks, such as a missing topic; null if it can. Only coordinators of Barnabas
    /// report it.
    /// </summary>
    public string? NotReadyReason { get; init; }

    /// <summary>The broker that coordinates the group.</summary>
    public BrokerInfo? Coordinator { get; init; }

    /// <summary>
    /// The operations on the group that this client is authorized for; null if the broker is too old to return them.
    /// </summary>
    public IReadOnlyList<AclOperation>? AuthorizedOperations { get; init; }
}
