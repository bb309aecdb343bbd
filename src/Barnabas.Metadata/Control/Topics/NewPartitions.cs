using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>Creates the records of new partitions.</summary>
internal static class NewPartitions
{
    /// <summary>Places <paramref name="count"/> partitions on the available brokers.</summary>
    public static List<PartitionImage> Place(ControllerStep step, int count, int replicationFactor)
    {
        var placement = new ReplicaPlacement(step.Image, step.Entropy, broker => Writability.OfBroker(step, broker));
        var partitions = new List<PartitionImage>();
        for (int partition = 0; partition < count; partition++)
        {
            PartitionImage? image = TryMake(step, placement.Next(replicationFactor));
            partitions.Add(image ?? throw new ControllerException(
                ErrorCode.InvalidReplicationFactor,
                "All brokers are currently fenced or in controlled shutdown."));
        }

        return partitions;
    }

    /// <summary>Creates a partition on the given brokers.</summary>
    /// <param name="replicationFactor">
    /// The number of replicas of the earlier partitions; null for the first.
    /// </param>
    /// <param name="acceptsAbsent">In ZooKeeper mode a stopped broker has no registration.</param>
    public static PartitionImage FromReplicas(
        ControllerStep step,
        int partition,
        List<int> brokers,
        int? replicationFactor,
        bool acceptsAbsent = false)
    {
        ImmutableArray<BrokerId> replicas =
            CheckReplicas(step, brokers, acceptsAbsent ? PartitionImage.ToIds(brokers.FindAll(id => id >= 0)) : []);
        if (replicationFactor is { } factor && factor != brokers.Count)
        {
            throw Refuse(
                $"includes a partition with {brokers.Count} replica(s), but this is not consistent with previous " +
                $"partitions, which have {factor} replica(s).");
        }

        PartitionImage? made = TryMake(step, replicas) ?? (acceptsAbsent ? WithoutState(replicas) : null);
        return made ?? throw new ControllerException(
            ErrorCode.InvalidReplicaAssignment,
            $"All brokers specified in the manual partition assignment for partition {partition} are fenced or in " +
            "controlled shutdown.");
    }

    /// <summary>
    /// Checks replicas from a request: the brokers exist, accept new replicas, and are listed only once.
    /// </summary>
    /// <param name="mayBeAbsent">Brokers that need no registration.</param>
    public static ImmutableArray<BrokerId> CheckReplicas(
        ControllerStep step, List<int> brokers, ImmutableArray<BrokerId> mayBeAbsent)
    {
        if (brokers.Count == 0)
        {
            throw Refuse("includes an empty replica list.");
        }

        var seen = new SortedSet<int>();
        foreach (int id in brokers)
        {
            if (!step.Image.TryGetBroker(new BrokerId(id), out BrokerRegistration? broker)
                && !mayBeAbsent.Contains(new BrokerId(id)))
            {
                throw Refuse($"includes broker {id}, but no such broker is registered.");
            }

            if (broker is { TakesNewReplicas: false })
            {
                throw Refuse($"includes broker {id}, but all its log directories are cordoned.");
            }

            if (!seen.Add(id))
            {
                throw Refuse($"includes the broker {id} more than once.");
            }
        }

        return PartitionImage.ToIds(brokers);
    }

    private static ControllerException Refuse(string what) =>
        new(ErrorCode.InvalidReplicaAssignment, $"The manual partition assignment {what}");

    // It gets its first state when one of the brokers starts.
    private static PartitionImage WithoutState(ImmutableArray<BrokerId> replicas) => new()
    {
        Replicas = replicas,
        Directories = [.. replicas.Select(static _ => DirectoryId.Migrating)],
        Isr = replicas,
        Leader = BrokerId.None,
        LeaderEpoch = LeaderEpoch.None,
        PartitionEpoch = -1,
    };

    // Null if no replica is eligible as leader.
    private static PartitionImage? TryMake(ControllerStep step, ImmutableArray<BrokerId> replicas)
    {
        ImmutableArray<BrokerId> isr = replicas.RemoveAll(broker => !Elections.IsActive(step, broker));
        if (isr.IsEmpty)
        {
            return null;
        }

        ImmutableArray<BrokerId> writable = isr.RemoveAll(broker => !Writability.OfBroker(step, broker));
        isr = writable.IsEmpty ? isr : writable;
        var directories = ImmutableArray.CreateBuilder<Uuid>(replicas.Length);
        foreach (BrokerId replica in replicas)
        {
            directories.Add(Elections.DefaultDirectory(step.Image, replica));
        }

        return new PartitionImage
        {
            Replicas = replicas,
            Directories = directories.MoveToImmutable(),
            Isr = isr,
            Leader = isr[0],
            LeaderEpoch = new LeaderEpoch(0),
            PartitionEpoch = 0,
        };
    }
}
