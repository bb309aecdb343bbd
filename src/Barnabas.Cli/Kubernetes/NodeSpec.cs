namespace Barnabas.Cli;

/// <summary>The settings that the chart passes to a node's init container. It contains no secrets.</summary>
/// <param name="Config">The keys that all nodes of the pool share. In listeners, <c>{pod}</c> is the pod.</param>
/// <param name="RackLabel">The label of the Kubernetes node whose value is the rack.</param>
/// <param name="SecretConfig">A file with further keys.</param>
/// <param name="ExternalType">The type of the broker's own service; null if it has none.</param>
/// <param name="ExternalHost">Its host name, with <c>{id}</c>; null to use the address that Kubernetes assigns.</param>
/// <param name="Restore">The backup from which a new cluster is formed; null for an empty cluster.</param>
internal sealed record NodeSpec(
    ClusterAccess Access,
    string Pool,
    string Layout,
    Dictionary<string, string> Config,
    string? RackLabel = null,
    string? SecretConfig = null,
    string? ExternalType = null,
    string? ExternalHost = null,
    RestoreRequest? Restore = null);
