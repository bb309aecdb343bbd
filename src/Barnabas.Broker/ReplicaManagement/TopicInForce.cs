using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>The current configuration of a topic, for its replicas.</summary>
/// <param name="LacksStore">See <see cref="TieredTopics"/>.</param>
internal sealed record TopicInForce(string Topic, TopicSettings Settings, LogConfig Config, bool LacksStore)
{
    /// <summary>Applies what concerns the partition, but not its log.</summary>
    public void ApplyTo(Partition partition, BrokerId self)
    {
        partition.MinInSyncReplicas = Settings.InSyncReplicasMin;
        partition.SchemaRules = Settings.SchemaRules;
        partition.IsThrottledAsLeader = IsNamed(Settings.LeaderThrottledReplicas, partition, self);
        partition.IsThrottledAsFollower = IsNamed(Settings.FollowerThrottledReplicas, partition, self);
    }

    private static bool IsNamed(IReadOnlyList<string> replicas, Partition partition, BrokerId self) =>
        replicas.Count > 0 && (replicas[0] == "*" || replicas.Contains($"{partition.Id.Partition}:{self}"));
}
