using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>Plans the moves that leave brokers without replicas. The brokers may be down. Pure.</summary>
public static class DrainPlanner
{
    /// <param name="cluster">With all topics.</param>
    /// <exception cref="OperationException">No plan can be made; the message says why.</exception>
    public static MovePlan Plan(ClusterStatus cluster, IReadOnlyCollection<int> brokers, MoveOptions options)
    {
        int[] drained = [.. brokers.Distinct().Order()];
        Placement placement = new(cluster, options, drained);
        ThrowIfReplicasAreHidden(cluster, drained);
        string reason = $"{Nodes("broker", drained)} {Verb(drained.Length, "is", "are")} drained";
        Dictionary<int, int> leaders = placement.CountLeaders();
        List<BlockedMove> blocked = [];

        // The large ones first, while there is room, and so that the small ones can even out the rest.
        foreach (PlacedPartition partition in
            placement.Partitions.OrderByDescending(static partition => partition.Bytes))
        {
            PartitionStatus status = partition.Status;
            bool isAffected = options.LeadersOnly
                ? IsLedByDrained(partition)
                : partition.Replicas.Exists(drained.Contains) || (status.IsReassigning && !partition.IsResumed
                    && partition.From.Any(drained.Contains));
            if (isAffected && (WhyNotNow(status) ?? GapObstacleOf(partition) ?? Drain(partition)) is { } obstacle)
            {
                blocked.Add(new BlockedMove(status.Topic, status.Partition, obstacle));
            }
        }

        return placement.ToPlan(
            drained,
            [.. blocked.OrderBy(static move => move.Topic, StringComparer.Ordinal)
                .ThenBy(static move => move.Partition)],
            []);

        bool IsLedByDrained(PlacedPartition partition) =>
            drained.Contains(partition.Replicas[0]) || drained.Contains(partition.Status.Leader ?? -1);

        string? GapObstacleOf(PlacedPartition partition) => options.LeadersOnly
            ? null
            : GapRule.ObstacleOf(partition.Status, partition.Replicas.Where(drained.Contains));

        string? Drain(PlacedPartition partition)
        {
            int? former = partition.Leader;
            string? obstacle = IsLedByDrained(partition) && !TryHandOver(placement, partition, leaders, reason)
                && options.LeadersOnly ? WhyNoLeader(partition.Status) : null;
            foreach (int source in options.LeadersOnly ? [] : partition.Replicas.FindAll(drained.Contains))
            {
                if (placement.FindTarget(partition, source) is { } target)
                {
                    placement.Replace(partition, source, target, reason);
                }
                else
                {
                    obstacle = WhyNoTarget(placement, partition, source, options);
                }
            }

            // None of the replicas that stay is in sync, so a new one has to lead.
            if (partition.IsCopied && !partition.Replicas.Contains(partition.Leader!.Value))
            {
                partition.Prefer(partition.Replicas.Except(partition.From).First(), reason);
            }

            leaders[former!.Value]--;
            leaders[partition.Leader!.Value]++;
            return obstacle;
        }
    }

    private static string? WhyNotNow(PartitionStatus status) => status switch
    {
        { IsReassigning: true } => "a reassignment is running; repeat the command when it has ended, or cancel it "
            + "first with reassign-partitions. If it has nothing left to copy, execute it again with --additional",
        { Leader: null } => "there is no leader to copy from; see barnabas why",
        _ => null,
    };

    private static void ThrowIfReplicasAreHidden(ClusterStatus cluster, int[] drained)
    {
        if (drained.Select(cluster.FindBroker)
            .FirstOrDefault(static broker => broker!.HiddenReplicas > 0) is { } hiding)
        {
            throw new OperationException(
                $"Broker {hiding.Id} has {Count(hiding.HiddenReplicas, "replica")} of topics that this user cannot "
                + "see, or that are being created or deleted. Draining needs the permission Describe on all topics.");
        }
    }

    /// <summary>Prefers the remaining in-sync replica that leads the fewest partitions.</summary>
    /// <returns>True if that can be done before anything is copied.</returns>
    private static bool TryHandOver(
        Placement placement, PlacedPartition partition, Dictionary<int, int> leaders, string reason)
    {
        int[] heirs =
        [
            .. partition.Status.Replicas
                .Where(replica => replica.IsInSync && !replica.HasGap && placement.Brokers[replica.Broker].MayLead)
                .Select(static replica => replica.Broker),
        ];
        if (heirs.Length > 0)
        {
            int leader = partition.Status.Leader!.Value;
            partition.Prefer(heirs.Contains(leader) ? leader : heirs.MinBy(heir => leaders[heir]), reason);
        }

        return heirs.Length > 0 && partition.IsSettled;
    }

    private static string WhyNoLeader(PartitionStatus partition) => GapRule.HasGap(partition)
        ? GapRule.Explain(partition)
        : "not all replicas are in sync, or none is on another broker";

    private static string WhyNoTarget(Placement placement, PlacedPartition partition, int source, MoveOptions options)
    {
        PlacedBroker[] others = [.. placement.Receivers.Where(broker => !partition.Replicas.Contains(broker.Id))];
        return others.Length == 0
            ? $"it has {Count(partition.Replicas.Count, "replica")}, and no other broker is up and takes replicas; "
                + "add a broker, or lower the replication factor with barnabas reassign-partitions"
            : others.All(target => placement.RackGain(partition, source, target.Id) < 0)
                ? $"it would be in fewer racks; add a broker to rack {placement.Brokers[source].Status.Rack}, or "
                    + "accept that with --ignore-racks"
                : $"it would fill the disk of every suitable broker beyond {options.DiskPercentMax}%; make room, or "
                    + "raise --disk-limit";
    }
}
