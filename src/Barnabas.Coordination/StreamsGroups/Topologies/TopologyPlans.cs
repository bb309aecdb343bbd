using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>Keeps the <see cref="TopologyPlan"/> of each group up to date with its topics.</summary>
internal sealed class TopologyPlans(GroupShardContext context)
{
    /// <summary>The current plan, and the hash of its topics. Cheap as long as no topic changes.</summary>
    /// <param name="topology">The group's topology, or the one that it is about to get.</param>
    public (TopologyPlan Plan, long Hash) Of(StreamsGroup group, StreamsTopology topology)
    {
        bool isPlanned = ReferenceEquals(group.Planned?.Plan.Topology.Value, topology.Value);
        if (!isPlanned || context.Epochs.IsStale(group))
        {
            group.TopicsVersion = context.Subscribed.Version;
            long hash = context.Subscribed.Hash(topology.RequiredTopics);
            if (!isPlanned || hash != group.Planned?.Hash)
            {
                group.Planned = (new TopologyPlan(topology, PartitionsOf), hash);
            }
        }

        return group.Planned!.Value;
    }

    private int PartitionsOf(string topic) =>
        context.Topics.TryGetId(topic, out Uuid id) ? context.Topics.PartitionCount(id) : 0;
}
