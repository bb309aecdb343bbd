using System.Text.Json.Serialization;
using Barnabas.Kernel;

namespace Barnabas.Operations;

/// <summary>A partition with its replicas, the preferred leader first.</summary>
/// <param name="Leader">Null if there is none.</param>
public sealed record PartitionStatus(
    string Topic, int Partition, int? Leader, int LeaderEpoch, IReadOnlyList<ReplicaStatus> Replicas)
{
    /// <summary><c>min.insync.replicas</c>, at most the number of replicas; null if the user may not see it.</summary>
    public int? MinInSync { get; init; }

    /// <summary>Null unless offsets were requested and the leader has answered.</summary>
    public long? HighWatermark { get; init; }

    /// <summary>Null if there is a leader, or if the controller does not report it.</summary>
    internal PendingElection? Election { get; init; }

    /// <summary>The leader's error in response to the request for the high watermark.</summary>
    internal ErrorCode LeaderError { get; init; }

    [JsonIgnore]
    public TopicPartition Id => new(Topic, Partition);

    [JsonIgnore]
    public int InSyncCount => Replicas.Count(static replica => replica.IsInSync);

    /// <summary>The size of the largest replica; null if no broker has reported one.</summary>
    [JsonIgnore]
    public long? Bytes => Replicas.Max(static replica => replica.Bytes);

    /// <summary><see cref="Bytes"/> if an in-sync replica has reported a size. Others may be partial copies.</summary>
    [JsonIgnore]
    public long? FullBytes =>
        Replicas.Any(static replica => replica is { IsInSync: true, Bytes: not null }) ? Bytes : null;

    public bool IsReassigning => Replicas.Any(static replica => replica.IsAdding || replica.IsRemoving);

    /// <summary>It has a leader and misses replicas, other than those that a reassignment is still copying.</summary>
    public bool IsUnderReplicated =>
        Leader is not null && Replicas.Any(static replica => !replica.IsInSync && !replica.IsAdding);

    /// <summary>It has a leader, but refuses records with <c>acks=all</c>.</summary>
    public bool IsBelowMinimum => Leader is not null && InSyncCount < MinInSync;

    public ReplicaStatus? FindReplica(int broker) => Replicas.FirstOrDefault(replica => replica.Broker == broker);
}
