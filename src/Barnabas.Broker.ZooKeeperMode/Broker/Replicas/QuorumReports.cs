using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// What the heartbeats to the quorum say of the replicas during dual write: the logs of partitions without a leader, as
/// in KRaft mode, and the in-sync replicas that cannot serve. On the metadata mailbox.
/// </summary>
internal sealed class QuorumReports(
    BrokerId self, ReplicaOrders orders, ReplicaSupervision supervision, ReplicaLogReports logs)
{
    private List<(TopicIdPartition Id, ReplicaLog Log)> _last = [];

    /// <summary>Passes all reports on if they have changed.</summary>
    public void Publish(QuorumMembership quorum)
    {
        List<(TopicIdPartition Id, ReplicaLog Log)> reports = [];
        foreach ((TopicPartition id, ReplicaOrder order) in orders.Given)
        {
            if (order.IsFromKRaft && Describe(id, order) is { } log)
            {
                reports.Add((new TopicIdPartition(order.TopicId, id.Partition), log));
            }
        }

        if (!reports.SequenceEqual(_last))
        {
            _last = reports;
            quorum.ReportLogs([.. reports.Select(static report => report.Log.ToMessage(report.Id))]);
        }
    }

    /// <summary>Null if the quorum has nothing to decide.</summary>
    private ReplicaLog? Describe(TopicPartition id, ReplicaOrder order)
    {
        PartitionImage state = order.State;
        bool isAlone = state.Replicas.Length == 1;
        bool refuses = state.Isr.Contains(self) && (isAlone ? supervision.IsUnusable(id) : supervision.IsOffline(id));
        if (isAlone && !refuses)
        {
            // It replaces an earlier report, for which the quorum would keep waiting.
            return state.HasLeader ? null : new ReplicaLog(state.LeaderEpoch, ReplicaLogState.Online);
        }

        ReplicaLog? log =
            state.HasLeader ? null : supervision.Describe(id, logs.LogOf(new(order.TopicId, id.Partition)));
        return refuses && log is null or { IsOpen: true }
            ? new ReplicaLog(state.LeaderEpoch, ReplicaLogState.Offline)
            : log;
    }
}
