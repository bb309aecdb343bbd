using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>
/// The replicas of a cluster while a plan is made. A replica can only be added or replaced, on a broker that is
/// up and has room, and not so that the partition is in fewer racks (I-121).
/// </summary>
internal sealed class Placement
{
    private const long WeightMin = 1_000_000;

    private readonly ClusterStatus _cluster;
    private readonly MoveOptions _options;
    private readonly HashSet<PlacedPartition> _changed = [];

    /// <exception cref="OperationException">The options are invalid, or the status lacks what a plan needs.</exception>
    public Placement(ClusterStatus cluster, MoveOptions options, IReadOnlyCollection<int> drained)
    {
        Validate(cluster, options, drained);
        (_cluster, _options) = (cluster, options);
        Brokers = cluster.Brokers.ToDictionary(
            static broker => broker.Id,
            broker => new PlacedBroker(
                broker, drained.Contains(broker.Id) || options.Excluded.Contains(broker.Id), options.DiskPercentMax));
        Receivers = [.. Brokers.Values.Where(static broker => broker.MayReceive)];
        double mean = cluster.Partitions().Select(SizeOf).DefaultIfEmpty().Average();
        long floor = Math.Max(WeightMin, (long)(mean / 4));

        // In this order, any stretch of partitions has its share of every topic.
        Partitions =
        [
            .. cluster.Topics.SelectMany(topic => Place(topic, floor)).OrderBy(static item => item.Position)
                .Select(static item => item.Partition),
        ];
        foreach (PlacedPartition partition in Partitions)
        {
            partition.Replicas.ForEach(broker => Brokers[broker].Weight += partition.Weight);
            foreach (ReplicaStatus adding in partition.Status.Replicas.Where(static replica => replica.IsAdding))
            {
                Brokers[adding.Broker].Room -= partition.Bytes - (adding.Bytes ?? 0);
            }
        }

        Scale = new(Receivers.Select(static broker => broker.Weight), options);
    }

    /// <summary>For the weights of brokers.</summary>
    public LoadScale Scale { get; }

    public IReadOnlyDictionary<int, PlacedBroker> Brokers { get; }

    /// <summary>The brokers that may get new replicas.</summary>
    public IReadOnlyList<PlacedBroker> Receivers { get; }

    public IReadOnlyList<PlacedPartition> Partitions { get; }

    /// <summary>The lightest broker that can replace a replica, in the emptiest rack; null if none can.</summary>
    public PlacedBroker? FindTarget(PlacedPartition partition, int source)
    {
        PlacedBroker? best = null;
        (int Racks, int Spread) bestGain = (int.MinValue, 0);
        foreach (PlacedBroker target in Receivers)
        {
            if (partition.Replicas.Contains(target.Id) || !target.HasRoomFor(partition.Bytes))
            {
                continue;
            }

            (int Racks, int Spread) gain =
                (RackGain(partition, source, target.Id), SpreadGain(partition, source, target.Id));
            int order = gain.CompareTo(bestGain);
            if (gain.Racks >= 0
                && (order > 0 || (order == 0 && Scale.Pressure(partition.Weight, target.Weight - best!.Weight) < 0)))
            {
                (best, bestGain) = (target, gain);
            }
        }

        return best;
    }

    /// <summary>In how many more racks the partition is after a replacement: -1, 0 or 1.</summary>
    public int RackGain(PlacedPartition partition, int source, int target)
    {
        return _options.IgnoresRacks ? 0 : Adds(target) - Adds(source);

        int Adds(int broker)
        {
            string? rack = Brokers[broker].Status.Rack;
            foreach (int other in partition.Replicas)
            {
                if (other != source && Brokers[other].Status.Rack == rack)
                {
                    return 0;
                }
            }

            return rack is null ? 0 : 1;
        }
    }

    /// <summary>
    /// Positive if a replacement spreads the replicas more evenly over racks, and negative if less so. With two in each
    /// of two racks, either rack may fail; with three and one, the partition would then lack in-sync replicas.
    /// </summary>
    public int SpreadGain(PlacedPartition partition, int source, int target)
    {
        (string? from, string? to) = (Brokers[source].Status.Rack, Brokers[target].Status.Rack);
        return _options.IgnoresRacks || from is null || to is null || from == to ? 0 : In(from) - 1 - In(to);

        int In(string rack) => partition.Replicas.Count(id => Brokers[id].Status.Rack == rack);
    }

    /// <summary>Counts a partition against <see cref="MoveOptions.PartitionsMax"/>; false if it is too many.</summary>
    public bool TryChange(PlacedPartition partition) =>
        _changed.Contains(partition) || (_changed.Count < _options.PartitionsMax && _changed.Add(partition));

    public void Replace(PlacedPartition partition, int source, PlacedBroker target, string reason)
    {
        partition.Replicas[partition.Replicas.IndexOf(source)] = target.Id;
        partition.CopyReason ??= reason;
        Brokers[source].Weight -= partition.Weight;
        target.Weight += partition.Weight;
        target.Room -= partition.Bytes;
    }

    /// <summary>Adds a replica on the lightest broker of the emptiest rack; false if none can take it.</summary>
    public bool TryAdd(PlacedPartition partition, string reason)
    {
        PlacedBroker? target = Receivers
            .Where(broker => !partition.Replicas.Contains(broker.Id) && broker.HasRoomFor(partition.Bytes))
            .MinBy(broker => (
                partition.Replicas.Count(id => Brokers[id].Status.Rack == broker.Status.Rack),
                Scale.Pressure(partition.Weight, broker.Weight)));
        if (target is null)
        {
            return false;
        }

        partition.Replicas.Add(target.Id);
        partition.CopyReason ??= reason;
        target.Weight += partition.Weight;
        target.Room -= partition.Bytes;
        return true;
    }

    /// <summary>For each broker, how many partitions it will lead.</summary>
    public Dictionary<int, int> CountLeaders()
    {
        Dictionary<int, int> leaders = Brokers.Keys.ToDictionary(static id => id, static _ => 0);
        foreach (int leader in Partitions.Select(static partition => partition.Leader).OfType<int>())
        {
            leaders[leader]++;
        }

        return leaders;
    }

    public MovePlan ToPlan(IReadOnlyList<int> drained, IReadOnlyList<BlockedMove> blocked, IEnumerable<string> notes) =>
        PlanWriter.Write(this, _cluster, _options, drained, blocked, notes);

    private static void Validate(ClusterStatus cluster, MoveOptions options, IReadOnlyCollection<int> drained)
    {
        int[] unknown = [.. drained.Concat(options.Excluded).Where(id => cluster.FindBroker(id) is null).Distinct()];
        string? problem =
            options.BytesPerSecond < MoveOptions.BytesPerSecondMin
                ? $"The throttle must be at least {Bytes(MoveOptions.BytesPerSecondMin)}/s."
            : options.DiskPercentMax is < 1 or > 100 ? "The disk limit must be between 1 and 100 percent."
            : cluster.ControllerProblem is { } reason ? $"There is {cluster.ControllerAbsence}: {reason}."
            : cluster.Gaps is [var gap, ..] ? $"No plan can be made, because {gap}."
            : unknown.Length > 0
                ? $"The cluster has no {Nodes("broker", unknown)}. Its brokers are "
                    + $"{string.Join(", ", cluster.Brokers.Select(static broker => broker.Id))}."
            : null;
        if (problem is not null)
        {
            throw new OperationException(problem);
        }
    }

    private long SizeOf(PartitionStatus partition) => _options.SizeOf?.Invoke(partition) ?? partition.Bytes ?? 0;

    private IEnumerable<(PlacedPartition Partition, double Position)> Place(TopicStatus topic, long floor)
    {
        HashSet<int> own = OwnThrottles.PartitionsIn(topic);
        return topic.Partitions.Select((partition, index) => (
            new PlacedPartition(partition, SizeOf(partition) + floor, _options.Traffic?.RateOf(partition.Id) ?? default)
            {
                IsSettled = partition is { Leader: not null, IsReassigning: false } && partition.Replicas.All(
                    replica => replica.IsInSync && Brokers[replica.Broker].Status.State == BrokerState.Up),
                IsResumed = partition.IsReassigning && own.Contains(partition.Partition),
            },
            (index + 0.5) / topic.Partitions.Count));
    }
}
