namespace Barnabas.Operations;

/// <summary>The progress of a running reassignment, no matter who started it.</summary>
/// <param name="Bytes">What has to be copied in all; a lower bound unless <see cref="IsSizeKnown"/>.</param>
public sealed record ReassignmentProgress(
    string Topic, int Partition, IReadOnlyList<int> Adding, IReadOnlyList<int> Removing, long Bytes, long BytesDone)
{
    /// <summary>False if no in-sync replica has reported its size.</summary>
    public bool IsSizeKnown { get; init; } = true;

    /// <summary>All reassignments in a status.</summary>
    public static IReadOnlyList<ReassignmentProgress> Of(ClusterStatus cluster) =>
        [.. cluster.Partitions().Where(static partition => partition.IsReassigning).Select(Of)];

    internal static ReassignmentProgress Of(PartitionStatus partition)
    {
        ReplicaStatus[] adding = [.. partition.Replicas.Where(static replica => replica.IsAdding)];
        long size = partition.Bytes ?? 0;
        return new ReassignmentProgress(
            partition.Topic,
            partition.Partition,
            [.. adding.Select(static replica => replica.Broker)],
            [
                .. partition.Replicas
                    .Where(static replica => replica.IsRemoving)
                    .Select(static replica => replica.Broker)
            ],
            size * adding.Length,
            adding.Sum(replica => replica.IsInSync ? size : replica.Bytes ?? 0))
        {
            IsSizeKnown = partition.FullBytes is not null,
        };
    }
}
