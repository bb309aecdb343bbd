using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>SASL of a node: for its listeners, and for its connections to other nodes.</summary>
internal sealed class NodeSasl
{
    private readonly Dictionary<string, SaslListener> _listeners = [];
    private readonly Dictionary<string, PeerCredentials> _credentials = [];

    /// <summary>The metadata with users and tokens. Set before a listener is opened.</summary>
    public Func<MetadataImage> Image { get; set; } = static () => MetadataImage.Empty;

    /// <summary>Null if the listener has no SASL. From any thread.</summary>
    public SaslListener? ListenerOf(string listener) => _listeners.GetValueOrDefault(listener);

    /// <summary>For connections to this listener of other nodes; null if it has no SASL. From any thread.</summary>
    public PeerCredentials? CredentialsFor(string listener) => _credentials.GetValueOrDefault(listener);

    /// <summary>Reads the settings, before anything else is called. Blocks.</summary>
    /// <exception cref="SaslException">The node cannot start with them.</exception>
    public void Open(NodeConfiguration node, NodeSeams seams, JavaSettings java, IBrokerEvents events)
    {
        string? quorum = node.ControllerListenerNames is [var first, ..] ? first : null;
        string[] listeners = [.. node.Listeners.Select(static listener => listener.Name).Where(UsesSasl)];
        string[] targets = [.. new[] { quorum }.Concat(BrokerListenersOf(node)).OfType<string>().Where(UsesSasl)];
        if (listeners.Length + targets.Length == 0)
        {
            return;
        }

        if (JvmRestrictions.OfSasl(java) is { } restriction)
        {
            throw new SaslException(restriction);
        }

        ScramAccounts accounts = new(() => Image(), new TokenIssuer(node.Values), seams.Time, seams.Entropy);
        SaslSetup setup = new(seams, java, accounts, events);
        foreach (string name in listeners)
        {
            SaslSettings settings = new(node.Written, name);
            _listeners[name] = setup.Listener(
                settings, name == quorum ? settings.Get(SaslKeys.ControllerMechanism) : null);
        }

        foreach (string name in targets)
        {
            ConfigKey<string> key = name == quorum ? SaslKeys.ControllerMechanism : SaslKeys.InterBrokerMechanism;
            PeerCredentials credentials = setup.Credentials(new SaslSettings(node.Written, name), key);
            _credentials[name] = credentials;
            bool isAlone = name == quorum && node.Voters.Count == 1 && node.Roles.HasFlag(ProcessRoles.Broker);
            if (!isAlone && ListenerOf(name) is { } own && !own.Names.Contains(credentials.Mechanism))
            {
                throw new SaslException(
                    $"{key.Name} is {credentials.Mechanism}, but listener {name} offers only "
                    + string.Join(", ", own.Names));
            }
        }

        bool UsesSasl(string name) =>
            node.ProtocolOf(name) is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl;
    }

    /// <summary>A dedicated controller logs in to brokers only to balance them or to migrate from ZooKeeper.</summary>
    private static string?[] BrokerListenersOf(NodeConfiguration node) =>
        node.Roles.HasFlag(ProcessRoles.Broker) || node.ZooKeeper is not null || BalancerKeys.Enable.In(node.Values)
            ? [node.InterBrokerListenerName, ZooKeeperKeys.ControlPlaneListenerName.In(node.Values)?.ToUpperInvariant()]
            : [];
}
