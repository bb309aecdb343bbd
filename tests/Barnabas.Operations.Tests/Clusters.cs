namespace Barnabas.Operations.Tests;

/// <summary>Makes and changes the status of imagined clusters.</summary>
internal static class Clusters
{
    public const long Gigabyte = 1_000_000_000;

    public static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    public static BrokerStatus NewBroker(int id, string? rack = null, long free = 900 * Gigabyte) =>
        new(id, $"host{id}:9092", rack, BrokerState.Up)
        {
            Disks = [new DiskStatus("/data", true, 1000 * Gigabyte, free, 0, 0)],
        };

    /// <summary>All replicas are in sync, and the first one leads.</summary>
    public static PartitionStatus Partition(string topic, int number, long bytes, params int[] replicas) =>
        new(topic, number, replicas[0], 0, [.. replicas.Select(id => new ReplicaStatus(id, true) { Bytes = bytes })])
        {
            MinInSync = Math.Min(2, replicas.Length),
        };

    /// <summary>The first three brokers are the voters.</summary>
    public static ClusterStatus Of(
        IReadOnlyList<BrokerStatus> brokers, params IEnumerable<PartitionStatus> partitions) =>
        new("cluster", Now, brokers, [
            .. partitions.GroupBy(static partition => partition.Topic)
                .Select(static all => new TopicStatus(all.Key, false, [.. all])),
        ])
        {
            Controller = 1,
            Quorum =
                new(1, 1, 100, [.. brokers.Take(3).Select(static broker => new VoterStatus(broker.Id, null, 0, 0, 0))]),
        };

    public static ClusterStatus Of(int brokers, params IEnumerable<PartitionStatus> partitions) =>
        Of([.. Enumerable.Range(1, brokers).Select(static id => NewBroker(id))], partitions);

    /// <summary>Partitions with three replicas each, spread evenly over the first brokers.</summary>
    public static IEnumerable<PartitionStatus> Spread(string topic, int count, int brokers, long bytes = Gigabyte) =>
        Enumerable.Range(0, count).Select(number => Partition(
            topic, number, bytes, [.. Enumerable.Range(number, 3).Select(position => 1 + (position % brokers))]));

    /// <summary>With skewed sizes and placement; some have racks, full disks, or a broker that is down.</summary>
    public static ClusterStatus Generate(Random random)
    {
        int count = random.Next(2, 9);
        int racks = random.Next(4);
        BrokerStatus[] brokers =
        [
            .. Enumerable.Range(1, count).Select(id => NewBroker(
                id,
                racks == 0 ? null : $"r{id % racks}",
                (random.Next(6) == 0 ? random.Next(80, 130) : 900) * Gigabyte)),
        ];
        List<PartitionStatus> partitions = [];
        for (int topic = random.Next(1, 6); topic > 0; topic--)
        {
            int[] used = [.. Enumerable.Range(1, random.Next(1, count + 1))];
            int factor = random.Next(1, Math.Min(3, used.Length) + 1);
            long size = (long)Math.Pow(10, random.Next(11));
            for (int number = 0, end = random.Next(1, 40); number < end; number++)
            {
                random.Shuffle(used);
                partitions.Add(Partition($"t{topic}", number, random.NextInt64(size), used[..factor]));
            }
        }

        ClusterStatus cluster = Of(brokers, partitions);
        return random.Next(3) == 0 ? cluster.Without(random.Next(1, count + 1)) : cluster;
    }

    /// <summary>After a broker was lost and the controller has reacted.</summary>
    public static ClusterStatus Without(this ClusterStatus cluster, int id) => cluster
        .WithBroker(id, static status => status with { State = BrokerState.Down, Failure = "refused", Disks = [] })
        .WithPartitions(partition =>
        {
            ReplicaStatus[] replicas =
            [
                .. partition.Replicas
                    .Select(
                        replica => replica.Broker != id ? replica : replica with { IsInSync = false, Bytes = null }),
            ];
            return partition with
            {
                Replicas = replicas,
                Leader = partition.Leader != id
                    ? partition.Leader : Array.Find(replicas, replica => replica.IsInSync)?.Broker,
            };
        });

    public static ClusterStatus WithBroker(
        this ClusterStatus cluster, int id, Func<BrokerStatus, BrokerStatus> change) =>
        cluster with { Brokers = [.. cluster.Brokers.Select(broker => broker.Id == id ? change(broker) : broker)] };

    public static ClusterStatus WithPartitions(
        this ClusterStatus cluster, Func<PartitionStatus, PartitionStatus> change) =>
        cluster with
        {
            Topics =
                [.. cluster.Topics.Select(topic => topic with { Partitions = [.. topic.Partitions.Select(change)] })],
        };

    /// <summary>After moves have ended, and their preferred leaders were elected.</summary>
    public static ClusterStatus After(this ClusterStatus cluster, IEnumerable<PlannedMove> moves)
    {
        var byPartition = moves.ToLookup(static move => move.Id);
        Dictionary<int, long> copied = moves.SelectMany(static move => move.Targets()
                .Select(target => (target, Bytes: move.Bytes / move.Targets().Count())))
            .GroupBy(static entry => entry.target)
            .ToDictionary(static all => all.Key, all => all.Sum(entry => entry.Bytes));
        return copied.Aggregate(
            cluster.WithPartitions(partition => byPartition[partition.Id].Aggregate(partition, Apply)),
            static (next, one) => next.WithBroker(one.Key, broker => broker with
            {
                Disks = [.. broker.Disks.Select(disk => disk with { FreeBytes = disk.FreeBytes - one.Value })],
            }));

        static PartitionStatus Apply(PartitionStatus partition, PlannedMove move)
        {
            ReplicaStatus[] replicas =
                [.. move.To.Select(id => partition.FindReplica(id) ?? new(id, true) { Bytes = partition.Bytes })];
            return partition with
            {
                Replicas = replicas,
                Leader = replicas.First(static replica => replica.IsInSync).Broker,
            };
        }
    }

    /// <summary>While moves are being copied.</summary>
    public static ClusterStatus During(this ClusterStatus cluster, IEnumerable<PlannedMove> moves, long copied = 0) =>
        cluster.WithPartitions(partition => moves.FirstOrDefault(move => move.Id == partition.Id) is not { } move
            ? partition
            : partition with
            {
                Replicas =
                [
                    .. move.To.Select(id =>
                        partition.FindReplica(id) ?? new(id, false) { IsAdding = true, Bytes = copied }),
                    .. move.From.Except(move.To).Select(id => partition.FindReplica(id)! with { IsRemoving = true }),
                ],
            });
}
