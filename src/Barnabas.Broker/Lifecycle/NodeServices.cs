using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>What a node has before it opens. Only the classes that assemble the node see it.</summary>
/// <param name="Control">The mailbox of the coordinators and of everything that need not run on a reactor.</param>
internal sealed record NodeServices(
    NodeConfiguration Configuration,
    NodeSeams Seams,
    CompressionCodecs Codecs,
    IBrokerEvents Events,
    IMailbox Control,
    PeerNetwork Peers,
    ReactorWorkspaces Workspaces)
{
    public BrokerId Self => new(Configuration.NodeId);

    /// <summary>Identifies this start of the broker.</summary>
    public Uuid Incarnation { get; } = Uuid.Random(Seams.Entropy);

    public ConnectionCounters Connections { get; } = new(Seams.Time);

    public RefusedPeers Refused { get; } = new(Events.PeerRefused);

    public NodeTls Tls { get; } = new(Configuration, Seams, Events);

    public TrafficCounters Traffic { get; } = new();

    /// <summary>See <see cref="BrokerNode.Telemetry"/>.</summary>
    public ITelemetryReceiver? Telemetry { get; init; }

    /// <summary>See <see cref="BrokerNode.Java"/>.</summary>
    public JavaSettings Java { get; init; } = new("", Configuration.Written);

    /// <summary>See <see cref="BrokerNode.Loggers"/>.</summary>
    public IBrokerLoggers? Loggers { get; init; }
}
