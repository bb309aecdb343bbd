using Barnabas.Kernel;
using Barnabas.Protocol;
using static Barnabas.Operations.Remedy;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>Findings about followers whose log a coordinator could not load. They count as in sync. Pure.</summary>
internal static class CoordinatorLogChecks
{
    public static IEnumerable<HealthFinding> Of(ClusterStatus cluster, IEnumerable<PartitionStatus> partitions) =>
        from damage in Find(cluster, partitions)
        group damage.Partition by damage.Broker into same
        select Trouble(same.Key).ToFinding(
                Severity.Warning,
                ReasonCodes.CoordinatorLogDamaged,
                $"Broker {same.Key} cannot take over as a coordinator: {Partitions([.. same])}")
            .About([.. same]);

    /// <summary>Objects to stopping the last replica that can be loaded.</summary>
    /// <param name="stays">Whether a replica could lead after the stop.</param>
    public static IEnumerable<HealthFinding> OfStop(ClusterStatus cluster, int node, Func<ReplicaStatus, bool> stays) =>
        from damage in Find(cluster, cluster.Partitions())
        group damage.Broker by damage.Partition into damaged
        let partition = damaged.Key
        where partition.FindReplica(node)?.IsInSync == true
            && !damaged.Contains(node)
            && !NodeChecks.FailedCoordinators(cluster, partition.Topic, partition.Partition).Any()
            && partition.Replicas.Where(stays).All(replica => damaged.Contains(replica.Broker))
        select Trouble(damaged.First())
            .ToFinding(
                Severity.Critical,
                ReasonCodes.CoordinatorLogDamaged,
                $"The groups or transactions of {partition.Id} would have no coordinator")
            .About([partition]);

    private static IEnumerable<(int Broker, PartitionStatus Partition)> Find(
        ClusterStatus cluster, IEnumerable<PartitionStatus> partitions) =>
        from reason in cluster.Brokers.SelectMany(static broker => broker.Reasons)
        where reason.Code == ReasonCodes.CoordinatorLogDamaged
        join partition in partitions
            on new TopicPartition(reason.OtherTopic ?? "", (int)(reason.Count ?? -1)) equals partition.Id
        select (reason.Reporter, partition);

    private static ReplicaTrouble Trouble(int id) => new(
        id,
        $"broker {id} found damaged records when it last led; its log has the details",
        ForNode(RemedyKind.RepairLog, id, $"Stop broker {id} and run there: barnabas fsck LOG_DIR"));
}
