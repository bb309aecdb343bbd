namespace Barnabas.Cli;

/// <summary>The settings that the chart passes to the operator. It contains no secrets.</summary>
/// <param name="Revision">The operator acts only on StatefulSets that were rendered from the same values.</param>
/// <param name="Throttle">For drain and balance, as in <c>--throttle</c>.</param>
internal sealed record OperatorSpec(
    ClusterAccess Access,
    string Revision,
    string Throttle,
    bool Balance,
    bool IgnoreRacks,
    bool AllowDowntime,
    ReplicationDefaults Replication,
    IReadOnlyList<TopicSpec> Topics,
    IReadOnlyList<UserSpec> Users,
    IReadOnlyList<string> RemovedUsers);
