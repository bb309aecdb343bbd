using System.Net;

using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The controller of a node: what its listeners serve, and what it does besides the quorum.</summary>
internal sealed class ControllerServer
{
    private readonly NodeServices _node;
    private readonly KRaftMetadataSource _source;
    private readonly IControllerMigration? _migration;

    public ControllerServer(NodeServices node, SharedState shared, KRaftMetadataSource source)
    {
        _node = node;
        _source = source;
        BrokerFailureDetector detector = DetectorFor(node, source.Quorum);
        source.Quorum.Activated = detector.ProbeAll;
        _migration = node.ZooKeeper?.CreateMigration(node, source, shared.Cluster.ClusterId);
        IControllerChannel commands = _migration?.Commands ?? source.Quorum;
        Handlers = HandlerTable.ForController(node, shared, source.Quorum, commands, detector);
        TokenExpiry.Start(node.Configuration.Values, source.Quorum, shared.Cluster, node.Seams.Time, node.Control);
    }

    public RequestDispatcher Handlers { get; }

    public static bool Migrates(NodeConfiguration configuration) =>
        configuration.Roles.HasFlag(ProcessRoles.Controller) && configuration.ZooKeeper is { IsMigrationEnabled: true };

    /// <summary>
    /// Starts the migration from ZooKeeper, if there is one. False if the configuration does not fit its state, now or
    /// later; then <paramref name="fail"/> gets the reason. On the metadata mailbox, when the node has caught up.
    /// </summary>
    public bool TryStartMigration(Action<string> fail)
    {
        MigrationGuard guard = new(Migrates(_node.Configuration), fail);
        if (!guard.Check(_source.Image))
        {
            return false;
        }

        _source.Subscribe(guard);
        if (!Migrates(_node.Configuration))
        {
            return true;
        }

        try
        {
            _migration!.Start();
        }
        catch (FormatException wrong)
        {
            fail(wrong.Message);
            return false;
        }

        return true;
    }

    /// <summary>On the metadata mailbox.</summary>
    public void Stop() => _migration?.Stop();

    /// <summary>Registers this controller and keeps it registered. On the metadata mailbox.</summary>
    /// <param name="endpoints">The open listeners with their actual ports.</param>
    public void Register(IReadOnlyList<(string Name, IPEndPoint Local)> endpoints)
    {
        ControllerRegistrar registrar = new(
            _source.Controller,
            _source.Mailbox,
            RegistrationSetup.OfController(_node.Configuration, endpoints, Uuid.Random(_node.Seams.Entropy)));
        _source.Subscribe(registrar);
        registrar.EnsureRegistered(_source.Image);
    }

    private static BrokerFailureDetector DetectorFor(NodeServices node, MetadataQuorum quorum)
    {
        NodeConfiguration configuration = node.Configuration;
        // A node that is only a controller works without these keys, and their defaults say nothing about the brokers.
        bool isKnown = configuration.Roles.HasFlag(ProcessRoles.Broker)
            || configuration.Values.IsSet(NodeKeys.InterBrokerListenerName)
            || configuration.Values.IsSet(NodeKeys.SecurityInterBrokerProtocol);
        string? listener = isKnown ? configuration.InterBrokerListenerName : null;
        return new BrokerFailureDetector(quorum, node.Peers, listener, () => quorum.CommittedImage, node.Control)
        {
            IsEnabled = configuration.Quorum.DeathDetectionEnabled,
        };
    }
}
