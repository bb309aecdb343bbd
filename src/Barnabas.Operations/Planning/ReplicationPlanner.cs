using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>Plans the copies that raise replication factors. It removes no replica. Pure.</summary>
public static class ReplicationPlanner
{
    /// <param name="cluster">With all topics.</param>
    /// <param name="factorOf">The least number of replicas for the partitions of a topic.</param>
    /// <exception cref="OperationException">No plan can be made; the message says why.</exception>
    public static MovePlan Plan(ClusterStatus cluster, Func<string, int> factorOf, MoveOptions options)
    {
        Placement placement = new(cluster, options, []);
        List<BlockedMove> blocked = [];
        foreach (PlacedPartition partition in placement.Partitions.Where(static partition => !partition.IsResumed))
        {
            PartitionStatus status = partition.Status;
            int factor = factorOf(status.Topic);
            string? obstacle = partition.From.Count >= factor ? null
                : status.IsReassigning ? "a reassignment is running"
                : status.Leader is null ? "there is no leader to copy from; see barnabas why"
                : GapRule.ObstacleOf(status, []) ?? AddReplicas(placement, partition, factor);
            if (obstacle is not null)
            {
                blocked.Add(new BlockedMove(status.Topic, status.Partition, obstacle));
            }
        }

        return placement.ToPlan([], blocked, []);
    }

    private static string? AddReplicas(Placement placement, PlacedPartition partition, int factor)
    {
        while (partition.Replicas.Count < factor)
        {
            if (!placement.TryAdd(partition, $"it needs {Count(factor, "replica")}"))
            {
                return "no further broker is up and has room for it";
            }
        }

        return null;
    }
}
