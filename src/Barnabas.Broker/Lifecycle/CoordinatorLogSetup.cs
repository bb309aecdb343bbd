using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>Connects the log of a coordinator with the replicas of its topic.</summary>
internal static class CoordinatorLogSetup
{
    public static CoordinatorLog Make(string topic, NodeServices node, ReplicaServices replicas) =>
        new(topic, replicas.Topics, replicas.Appender)
        {
            ChecksCrcs = GroupKeys.CoordinatorCheckCrcs.In(node.Configuration.Values),
            Damaged = replicas.Yielding.Resign,
        };
}
