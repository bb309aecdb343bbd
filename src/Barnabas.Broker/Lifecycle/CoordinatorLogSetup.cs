using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>Connects the log of a coordinator with the replicas of its topic.</summary>
internal static class CoordinatorLogSetup
{
    public static CoordinatorLog Make(string topic, NodeServices node, ReplicaServices replicas)
    {
        CoordinatorLog log = new(topic, replicas.Topics, replicas.Appender)
        {
            ChecksCrcs = GroupKeys.CoordinatorCheckCrcs.In(node.Configuration.Values),
            Damaged = replicas.Yielding.Resign,
        };
        node.Reasons.Add(query => query.Group is null ? CoordinatorReasons.OfFollowers(log) : []);
        return log;
    }
}
