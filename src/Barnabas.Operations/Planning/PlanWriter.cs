using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>Turns the difference between a cluster and a <see cref="Placement"/> into a plan.</summary>
internal static class PlanWriter
{
    public static MovePlan Write(
        Placement placement,
        ClusterStatus cluster,
        MoveOptions options,
        IReadOnlyList<int> drained,
        IReadOnlyList<BlockedMove> blocked,
        IEnumerable<string> notes)
    {
        PlannedMove[] moves =
        [
            .. placement.Partitions.SelectMany(MovesOf)
                .OrderBy(static move => !move.IsResumed).ThenBy(static move => move.Kind)
                .ThenBy(static move => move.Topic, StringComparer.Ordinal).ThenBy(static move => move.Partition),
        ];
        return new MovePlan(
            drained, moves, blocked, Loads(placement), options.BytesPerSecond, Estimate(moves, cluster, options))
        {
            Notes = [.. notes, .. ThrottleNotes(cluster, moves)],
            FollowsLatency = options.FollowsLatency,
            DiskPercentMax = options.DiskPercentMax,
        };
    }

    private static IEnumerable<PlannedMove> MovesOf(PlacedPartition partition)
    {
        PartitionStatus status = partition.Status;
        IReadOnlyList<int> from = partition.From;
        List<int> to = partition.Replicas;
        if (status.IsReassigning)
        {
            ReassignmentProgress progress = ReassignmentProgress.Of(status);
            if (partition.IsResumed)
            {
                string doubt = progress.IsSizeKnown ? "" : "; its full size is unknown";
                yield return Move(MoveKind.Replica, to, progress.Bytes, $"an earlier run has started it{doubt}") with
                {
                    IsResumed = true,
                };
            }

            yield break;
        }

        // With ZooKeeper, even a new order waits until all replicas are in sync.
        int leader = to[0];
        if (partition.IsSettled && from.Contains(leader) && partition.LeaderReason is { } reason
            && (leader != from[0] || leader != status.Leader))
        {
            int[] reordered = [leader, .. from.Where(broker => broker != leader)];
            yield return Move(MoveKind.Leader, reordered, 0, reason);
            from = reordered;
        }

        if (partition.IsCopied)
        {
            yield return Move(MoveKind.Replica, to, partition.Bytes * to.Except(from).Count(), partition.CopyReason!);
        }

        if (partition.Disk is { } disk)
        {
            yield return Move(MoveKind.Disk, to, partition.Bytes, disk.Reason) with { Disk = disk.Move };
        }

        PlannedMove Move(MoveKind kind, IReadOnlyList<int> replicas, long bytes, string why) =>
            new(status.Topic, status.Partition, kind, from, replicas, bytes, why);
    }

    private static List<BrokerLoad> Loads(Placement placement)
    {
        Dictionary<int, BrokerLoad> loads = placement.CountLeaders()
            .ToDictionary(static entry => entry.Key, static entry => Empty(entry.Key, entry.Value));
        foreach (PlacedPartition partition in placement.Partitions)
        {
            foreach (int id in partition.From.Union(partition.Replicas))
            {
                int before = partition.From.Contains(id) ? 1 : 0;
                int after = partition.Replicas.Contains(id) ? 1 : 0;
                BrokerLoad load = loads[id];
                loads[id] = load with
                {
                    Leaders = load.Leaders + (partition.Status.Leader == id ? 1 : 0),
                    Replicas = load.Replicas + before,
                    ReplicasAfter = load.ReplicasAfter + after,
                    Bytes = load.Bytes + (before * partition.Bytes),
                    BytesAfter = load.BytesAfter + (after * partition.Bytes),
                };
            }
        }

        return [.. loads.Values.OrderBy(static load => load.Broker)];

        static BrokerLoad Empty(int id, int leadersAfter) => new(id, 0, leadersAfter, 0, 0, 0, 0);
    }

    /// <summary>The longest time that a broker needs to send or to receive, and a second for each batch.</summary>
    private static long Estimate(PlannedMove[] moves, ClusterStatus cluster, MoveOptions options)
    {
        Dictionary<(int Broker, string Key), long> traffic = [];
        foreach (PlannedMove move in moves.Where(static move => move.Bytes > 0))
        {
            if (move.Disk is { } disk)
            {
                Add(disk.Broker, ThrottleKeys.DiskRate, move.Bytes);
                continue;
            }

            int[] targets = [.. move.Targets()];
            int source = move.To.Where(move.From.Contains).DefaultIfEmpty(move.From[0]).First();
            Add(source, ThrottleKeys.LeaderRate, move.Bytes);
            Array.ForEach(targets, target => Add(target, ThrottleKeys.FollowerRate, move.Bytes / targets.Length));
        }

        double copying = traffic.Select(entry => (double)entry.Value / Math.Max(1, OwnThrottles.RateInForce(
            cluster.FindBroker(entry.Key.Broker)!, entry.Key.Key, options.BytesPerSecond))).DefaultIfEmpty().Max();
        return (long)Math.Ceiling(copying + ((double)moves.Length / MoveSchedule.MovesPerBrokerMax));

        void Add(int broker, string key, long bytes) =>
            traffic[(broker, key)] = traffic.GetValueOrDefault((broker, key)) + bytes;
    }

    private static IEnumerable<string> ThrottleNotes(ClusterStatus cluster, PlannedMove[] moves)
    {
        HashSet<int> involved =
        [
            .. moves.Where(static move => move.Kind == MoveKind.Replica)
                .SelectMany(static move => move.From.Concat(move.To)),
        ];
        return cluster.Brokers.Where(broker => involved.Contains(broker.Id))
            .SelectMany(static broker => broker.Throttles
                .Where(static rate => !rate.IsInherited && !OwnThrottles.IsOwn(rate))
                .Select(rate => (broker.Id, Rate: rate)))
            .GroupBy(static item => item.Rate, static item => item.Id)
            .Select(static same => $"{same.Key.Key} is already {Bytes(same.Key.BytesPerSecond)}/s on "
                + $"{Nodes("broker", same)}. That stays, and applies instead of the throttle of this plan.");
    }
}
