namespace Barnabas.Client;

/// <summary>A partition according to the latest metadata.</summary>
/// <param name="Index">The partition number.</param>
/// <param name="Leader">The broker id of the leader; -1 if there is none at present.</param>
/// <param name="LeaderEpoch">The leader epoch; -1 if the broker is too old to return it reliably.</param>
/// <param name="Replicas">The broker ids of the replicas, preferred leader first.</param>
/// <param name="InSyncReplicas">The broker ids of the in-sync replicas.</param>
/// <param name="OfflineReplicas">The broker ids of the offline replicas.</param>
public sealed record PartitionInfo(
    int Index,
    int Leader,
    int LeaderEpoch,
    IReadOnlyList<int> Replicas,
    IReadOnlyList<int> InSyncReplicas,
    IReadOnlyList<int> OfflineReplicas);
