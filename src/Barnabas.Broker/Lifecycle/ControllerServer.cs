using System.Net;

using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The controller of a node: what its listeners serve, and what it does besides the quorum.</summary>
internal sealed class ControllerServer
{
    private readonly NodeServices _node;
    private readonly KRaftMetadataSource _source;

    public ControllerServer(NodeServices node, SharedState shared, KRaftMetadataSource source)
    {
        _node = node;
        _source = source;
        BrokerFailureDetector detector = DetectorFor(node, source.Quorum);
        source.Quorum.Activated = detector.ProbeAll;
        Handlers = HandlerTable.ForController(node, shared, source.Quorum, detector);
        TokenExpiry.Start(node.Configuration.Values, source.Quorum, shared.Cluster, node.Seams.Time, node.Control);
    }

    public RequestDispatcher Handlers { get; }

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
            IsEnabled = configuration.Quorum.NoticesDeath,
        };
    }
}
