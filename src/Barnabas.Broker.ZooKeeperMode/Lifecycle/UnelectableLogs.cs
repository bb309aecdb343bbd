using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Apache Kafka's controller elects a broker in ZooKeeper mode as soon as it registers, and learns only afterwards that
/// a log is offline. So the broker does not start while <see cref="OfflineCandidates.MustNotBeElected"/>, unless Apache
/// Kafka's would start with its other directories. On the metadata mailbox; blocks.
/// </summary>
internal sealed class UnelectableLogs(
    ClusterBrokers brokers, ZooKeeperReplicas replicas, LogDirectories directories, BrokerId self)
{
    /// <summary>Null if the broker may register. To be called when the logs are open.</summary>
    public string? FindProblem(TreeContents tree)
    {
        bool isUnderQuorum = tree.Controller is { IsKRaft: true };
        // Any broker can become the controller.
        bool mayIgnoreLogs = isUnderQuorum
            ? tree.Migration is not { Id.IsZero: false }
            : !tree.Brokers.Keys.All(brokers.IsBarnabas)
                || (tree.Controller is { } controller && !brokers.IsBarnabas(controller.Broker));
        List<TopicPartition> ids =
        [
            .. from entry in replicas.Orders.Before
               where mayIgnoreLogs
                   && (isUnderQuorum || IsOnlyTarget(entry.Value))
                   && replicas.Services.Topics.Find(entry.Key) is { } partition
                   && replicas.Services.Candidates.MustNotBeElected(partition, entry.Value)
                   && (isUnderQuorum || StopsApacheKafka(entry.Key))
               select entry.Key,
        ];
        return ids.Count == 0 ? null : $"{CandidacyAdvice.OfUnelectable(ids)}.";
    }

    /// <summary>A controller in ZooKeeper mode completes a reassignment only when all targets are in sync.</summary>
    private bool IsOnlyTarget(PartitionImage state) => state.Replicas.Except(state.Removing).SequenceEqual([self]);

    /// <summary>Its broker exits on two folders, or when its last directory fails; in a migration, any.</summary>
    private bool StopsApacheKafka(TopicPartition id) =>
        directories.All.Count(static directory => directory.OfflineReason is null) == 1
        || directories.All.Count(directory => directory.Contains(id)) > 1;
}
