using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

/// <summary>
/// Brings the partition states of a restored tree up to those that a running broker knows, so that no controller
/// elects a replica that has left the ISR since the backup (I-78).
/// </summary>
public static class RestoredStates
{
    /// <summary>The multis. Each write is a compare-and-set, and several brokers may make them in any order.</summary>
    public static List<List<ZnodeOperation>> Correct(ZnodeTree tree, TopicsImage known)
    {
        WritePlan plan = new(tree);
        foreach (TopicImage topic in known.All)
        {
            if (TreeTopic.Of(tree, topic.Name, problems: []) is not { } stored || stored.Id != topic.Id)
            {
                continue;
            }

            foreach ((int number, PartitionImage old) in stored.Partitions.Index())
            {
                if (old.PartitionEpoch >= 0
                    && topic.TryGetPartition(number, out PartitionImage? current)
                    && Correction(old, current, stored.ControllerEpochMax) is { } state)
                {
                    plan.Put(ZnodePaths.PartitionState(topic.Name, number), state.Encode());
                }
            }
        }

        return plan.ToMultis([]);
    }

    private static PartitionStateZnode? Correction(PartitionImage old, PartitionImage current, int controllerEpoch)
    {
        if (current.LeaderEpoch.Value > old.LeaderEpoch.Value)
        {
            BrokerId leader = old.Replicas.Contains(current.Leader) ? current.Leader : BrokerId.None;
            return PartitionStateZnode.Of(current, controllerEpoch) with { Leader = leader };
        }

        // It is not known which ISR is the later one, and a controller may have raised the epoch since the restore.
        return old.HasLeader && current.Leader == old.Leader && !old.Isr.All(current.Isr.Contains)
            ? PartitionStateZnode.Of(old, controllerEpoch) with { Isr = [.. old.Isr.Intersect(current.Isr)] }
            : null;
    }
}
