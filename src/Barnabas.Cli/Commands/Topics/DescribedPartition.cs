using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>A partition, with its reassignment if there is one.</summary>
internal readonly record struct DescribedPartition(PartitionDescription Partition, PartitionReassignment? Reassignment)
{
    /// <summary>The replicas that are not in sync, with the reasons; null if not requested.</summary>
    public IReadOnlyList<LaggingReplica>? Lagging { get; init; }

    /// <summary>
    /// The number of replicas without those that a reassignment adds. A reassignment that has ended since it was listed
    /// does not count.
    /// </summary>
    public int ReplicationFactor =>
        Reassignment is { } moving
        && Partition.Replicas.Any(id => moving.AddingReplicas.Contains(id) || moving.RemovingReplicas.Contains(id))
            ? moving.Replicas.Count - moving.AddingReplicas.Count
            : Partition.Replicas.Count;
}
