using Barnabas.Protocol;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>What the tools cannot see of the controller in ZooKeeper mode. From any thread.</summary>
internal sealed class ControllerReasons(ClusterBrokers brokers, ZooKeeperProblems problems) : IZooKeeperStatus
{
    public bool IsMigrating() => brokers.Controller.IsKRaft;

    /// <summary>Null with a connection to ZooKeeper, and under a KRaft controller, which elects without one.</summary>
    public string? Disconnected() => brokers.Controller.IsKRaft ? null : problems.OfConnection;

    /// <summary>During a migration, Metadata names any broker as the controller.</summary>
    public IEnumerable<NodeReason> Find(ReasonQuery query) =>
        query.Group is null && brokers.Controller is { IsKRaft: true } origin
            ? [new(ReasonCodes.Migrating, "its controller is a node of a KRaft quorum") { Nodes = [origin.Controller] }]
            : [];
}
