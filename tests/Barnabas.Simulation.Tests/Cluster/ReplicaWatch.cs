using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Checks the logs during the run: every member of ISR and ELR has the records that the leader has committed (I-07,
/// I-14), and no member of the ISR is in an offline directory (I-15).
/// </summary>
/// <remarks>
/// A process counts from the time it was ready, because only then the controller knows of what it has lost before.
/// After its end it counts with the logs that it had then.
/// </remarks>
internal sealed class ReplicaWatch(SimulatedWorld world, SimulatedCluster cluster, Findings findings)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>The last process of each broker that was ready, by the number of its start.</summary>
    private readonly Dictionary<SimulatedBroker, int> _lastReady = [];

    public void Start() => Look();

    private void Look()
    {
        ILookup<TopicIdPartition, Replica> partitions = cluster.Brokers.Where(WasReady)
            .SelectMany(static node => node.Gauges.Partitions.Select(partition => new Replica(node, partition)))
            .Where(static replica => replica.Partition is { IsOnline: true, HasFailed: false, IsRetired: false })
            .ToLookup(
                static replica => new TopicIdPartition(replica.Partition.TopicId, replica.Partition.Id.Partition));
        MetadataImage newest = cluster.Nodes.Select(static node => node.Image).MaxBy(static image => image.Offset)!;
        foreach (IGrouping<TopicIdPartition, Replica> replicas in partitions)
        {
            PartitionImage? state = cluster.Ensemble is { } ensemble
                ? StateIn(ensemble.Store, replicas)
                : newest.FindPartition(replicas.Key);
            if (state is not null && FindViolation(newest, state, replicas) is { } wrong)
            {
                findings.Add($"{replicas.First().Partition.Id}: {wrong}, in {state}");
                return;
            }
        }

        world.After(Interval, Look);
    }

    /// <summary>The state that a broker knows and the tree still has. Under a quorum the tree may be behind.</summary>
    private static PartitionImage? StateIn(EnsembleStore tree, IGrouping<TopicIdPartition, Replica> replicas)
    {
        TopicPartition id = replicas.First().Partition.Id;
        string path = ZnodePaths.PartitionState(id.Topic, id.Partition);
        return ControllerZnode.Decode(tree.Get(ZnodePaths.Controller)?.Data).Value is not { IsKRaft: true }
            && tree.Get(path) is { } node
                ? replicas.Select(replica => replica.Node.Image.FindPartition(replicas.Key))
                    .FirstOrDefault(state => state?.PartitionEpoch == node.Stat.Version)
                : null;
    }

    private static string? FindViolation(MetadataImage image, PartitionImage state, IEnumerable<Replica> replicas)
    {
        // The high watermark of a leader with another state says nothing about these members.
        if (replicas.Any(replica => replica.Partition.Leadership.PartitionEpoch > state.PartitionEpoch)
            || replicas.FirstOrDefault(replica => replica.Leads(state)) is not { } leader)
        {
            return null;
        }

        foreach (BrokerId id in state.Isr)
        {
            if (image.TryGetBroker(id, out BrokerRegistration? broker) && !broker.HasOnline(state.DirectoryOf(id)))
            {
                return $"node {id} is in sync in an offline directory (I-15)";
            }
        }

        PartitionLog log = leader.Partition.Log;
        return replicas.FirstOrDefault(replica => replica.MayBeElected(state) && !replica.HasCommitted(log)) is { } bad
            ? $"node {bad.Node.Id} may be elected without the records up to {log.HighWatermark} (I-07)"
            : null;
    }

    private bool WasReady(SimulatedBroker node)
    {
        if (node.IsReady)
        {
            _lastReady[node] = node.Starts;
        }

        return _lastReady.TryGetValue(node, out int start) && start == node.Starts;
    }

    private sealed record Replica(SimulatedBroker Node, Partition Partition)
    {
        public bool Leads(PartitionImage state) =>
            Partition.Leadership.IsLocal && Partition.Leadership.PartitionEpoch == state.PartitionEpoch;

        public bool MayBeElected(PartitionImage state) =>
            state.Isr.Contains(new BrokerId(Node.Id)) || state.Elr.Contains(new BrokerId(Node.Id));

        /// <summary>Logs with the same epoch at an offset are equal up to it (I-01).</summary>
        public bool HasCommitted(PartitionLog leader)
        {
            PartitionLog own = Partition.Log;
            Offset last = new(leader.HighWatermark.Value - 1);
            return own.LogEndOffset >= leader.HighWatermark
                && (last < Offset.Max(own.LogStartOffset, leader.LogStartOffset)
                    || own.LeaderEpochs.EpochAt(last) == leader.LeaderEpochs.EpochAt(last));
        }
    }
}
