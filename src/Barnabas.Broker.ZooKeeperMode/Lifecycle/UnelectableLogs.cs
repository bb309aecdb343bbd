using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Apache Kafka's controller elects a broker in ZooKeeper mode as soon as it registers, and learns only afterwards that
/// a log is offline. So the broker does not start while <see cref="OfflineCandidates.MustNotBeElected"/>.
/// </summary>
internal static class UnelectableLogs
{
    /// <summary>Null if the broker may register. To be called when the logs are open; blocks.</summary>
    public static string? FindProblem(TreeContents tree, ClusterBrokers brokers, ZooKeeperReplicas replicas)
    {
        bool isKafka = tree.Controller switch
        {
            null => false,
            { IsKRaft: true } => tree.Migration is not { Id.IsZero: false },
            { Broker: var controller } => !brokers.IsBarnabas(controller),
        };
        List<TopicPartition> ids =
        [
            .. from entry in replicas.Orders.Before
               where isKafka
                   && replicas.Services.Topics.Find(entry.Key) is { } partition
                   && replicas.Services.Candidates.MustNotBeElected(partition, entry.Value)
               select entry.Key,
        ];
        return ids.Count == 0 ? null : $"{CandidacyAdvice.OfUnelectable(ids)}.";
    }
}
