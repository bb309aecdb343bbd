using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Checks the metadata of every node during the run: all nodes must go through the same states of each partition
/// (I-45), and each state must be valid (I-11, I-17, I-18).
/// </summary>
internal sealed class MetadataWatch(SimulatedWorld world, SimulatedCluster cluster, Findings findings)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<int, MetadataImage> _seen = [];
    private readonly Dictionary<(Uuid Topic, int Partition, int PartitionEpoch), PartitionImage> _states = [];
    private readonly Dictionary<(Uuid Topic, int Partition, int LeaderEpoch), BrokerId> _leaders = [];

    public void Look()
    {
        foreach (SimulatedBroker node in cluster.Nodes.Where(static node => node.Node.IsRunning))
        {
            MetadataImage image = node.Image;
            MetadataImage? before = _seen.GetValueOrDefault(node.Id);
            if (ReferenceEquals(before, image))
            {
                continue;
            }

            _seen[node.Id] = image;
            foreach (TopicImage topic in image.Topics.All)
            {
                for (int number = 0; number < topic.PartitionLimit; number++)
                {
                    if (topic.TryGetPartition(number, out PartitionImage? partition))
                    {
                        Look(node, topic, number, partition);
                    }
                }
            }
        }

        world.After(Interval, Look);
    }

    private void Look(SimulatedBroker node, TopicImage topic, int number, PartitionImage partition)
    {
        if (cluster.Tree is { } tree)
        {
            // The replicas of a partition are in another znode, and change without its epoch.
            Require(tree.WasWritten(topic.Name, number, partition), "ZooKeeper has never had this state (I-46)");
        }
        else if (!_states.TryAdd((topic.Id, number, partition.PartitionEpoch), partition))
        {
            PartitionImage known = _states[(topic.Id, number, partition.PartitionEpoch)];
            bool isSame = ReferenceEquals(known, partition) || known.Equals(partition);
            Require(isSame, isSame ? "" : $"elsewhere it is {known} (I-45)");
            return;
        }

        if (partition.HasLeader)
        {
            (Uuid, int, int) epoch = (topic.Id, number, partition.LeaderEpoch.Value);
            Require(_leaders.TryAdd(epoch, partition.Leader) || _leaders[epoch] == partition.Leader, "two lead (I-18)");
            Require(partition.Isr.Contains(partition.Leader), "the leader is not in sync (I-11)");
        }

        Require(partition.Isr.All(id => partition.Replicas.Contains(id)), "who is in sync is no replica (I-11)");
        Require(partition.Elr.All(id => partition.Replicas.Contains(id)), "who is eligible is no replica (I-11)");
        Require(!partition.Elr.Any(id => partition.Isr.Contains(id)), "ISR and ELR overlap (I-11)");

        void Require(bool condition, string otherwise)
        {
            if (!condition)
            {
                findings.Add($"{topic.Name}-{number} is {partition} on {node.Id}: {otherwise}");
            }
        }
    }
}
