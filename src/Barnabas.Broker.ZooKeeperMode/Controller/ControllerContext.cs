using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The settings and seams of the controller in ZooKeeper mode.</summary>
/// <param name="Mailbox">The controller's own. It does not block.</param>
internal sealed record ControllerContext(
    ControlledTreeOptions Tree, ZooKeeperClient Client, PeerNetwork Peers, IMailbox Mailbox, TimeProvider Time)
{
    /// <summary><c>inter.broker.protocol.version</c>.</summary>
    public required MetadataVersion Version { get; init; }

    /// <summary><c>control.plane.listener.name</c>, or else the listener between brokers.</summary>
    public required string ListenerName { get; init; }

    public required string InterBrokerListenerName { get; init; }

    /// <summary>A broker does not run for controller while a disk blocks it.</summary>
    public required IReactor FirstReactor { get; init; }

    /// <summary><c>barnabas.death.detection.enable</c>.</summary>
    public bool DeathDetectionEnabled { get; init; } = true;

    /// <summary><c>zookeeper.metadata.migration.enable</c>.</summary>
    public bool IsMigrating { get; init; }

    /// <summary>The controller epoch of the quorum that was this broker's last controller; -1 for a broker.</summary>
    public Func<int> LastQuorumEpoch { get; init; } = static () => -1;

    /// <summary>The highest <c>/controller_epoch</c> that this process has read; -1 before the first.</summary>
    public Func<int> HighestEpoch { get; init; } = static () => -1;

    public BrokerId Self => Tree.Controller.NodeId;

    /// <summary>Where to probe a broker; null if this node does not.</summary>
    public PeerAddress? ProbeAddress(BrokerRegistration broker) =>
        DeathDetectionEnabled && broker.Id != Self && broker.FindEndpoint(InterBrokerListenerName) is { } endpoint
            ? new PeerAddress(broker.Id, endpoint.Host, endpoint.Port)
            : null;
}
