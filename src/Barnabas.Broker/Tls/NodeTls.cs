using System.Net;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// TLS of a node: for its listeners, and for its connections to other nodes and to ZooKeeper. It checks the files for
/// changes on a mailbox of its own. Thread-safe.
/// </summary>
internal sealed class NodeTls(NodeConfiguration configuration, NodeSeams seams, ITlsEvents events) : IConfigFollower
{
    private const string RevocationProperty = "com.sun.net.ssl.checkRevocation";

    private readonly Lock _lock = new();
    private volatile Dictionary<string, SecuredLink> _links = [];
    private BrokerConfigs? _configs;

    /// <summary>Null if ZooKeeper is reached without TLS.</summary>
    public ITlsConnector? ZooKeeper => ConnectorFor(TlsLink.ZooKeeper);

    public IEnumerable<TlsStatus> Status => _links.Values.Select(static link => link.Status);

    /// <summary>
    /// Reads the files. Called once, before anything else. Those of a listener that is not needed to load the metadata
    /// may be unusable until <see cref="OnLoaded"/>.
    /// </summary>
    /// <exception cref="TlsException">The settings or the files cannot be used.</exception>
    public void Open()
    {
        if (configuration.TlsLinks.Count == 0)
        {
            return;
        }

        _configs = BrokerConfigs.Of(configuration);
        _links = configuration.TlsLinks.ToDictionary(static link => link.Name, OpenLink);
        IMailbox mailbox = seams.Scheduler.CreateBlockingMailbox("certificates", threads: 1);
        mailbox.Post(new Reload(
            this, mailbox, TimeSpan.FromMilliseconds(TlsKeys.ReloadIntervalMs.In(configuration.Values))));
    }

    /// <summary>The node must not admit certificates that the options of a JVM have shut out.</summary>
    /// <exception cref="TlsException">A link would need the JVM's trust store or restrictions.</exception>
    public void Check(JavaSettings java)
    {
        bool checksRevocation = string.Equals(java[RevocationProperty], "true", StringComparison.OrdinalIgnoreCase);
        foreach (TlsLink link in configuration.TlsLinks)
        {
            TlsValues values = TlsValues.Of(link, BrokerConfigs.Of(configuration));
            if (JvmRestrictions.OfTls(java, values) is { } restriction)
            {
                throw Failure(link, restriction);
            }

            string location = values.NameOf(TlsKeys.TrustStoreLocation);
            if (values.TrustsSystem && java.DefaultTrustStore().Count > 0)
            {
                throw new TlsException(
                    $"TLS of {link}: {JavaSettings.TrustStoreProperty} is not applied to it; set {location} instead");
            }

            if (checksRevocation && values.ClientAuth != TlsClientAuth.None)
            {
                throw Failure(link, $"{RevocationProperty} is set, but revoked certificates would be admitted. "
                    + "Replace the authority, or deny their users in ACLs if none of them is a super user. Then "
                    + "remove that option");
            }

            if (values is { TrustsSystem: true, ClientAuth: not TlsClientAuth.None })
            {
                events.TlsProblem($"The {link} admits the certificates of all public authorities. Set {location}.");
            }
        }

        if (configuration.TlsLinks.Count > 0 && checksRevocation)
        {
            events.TlsProblem($"{RevocationProperty} has no effect: revoked certificates are accepted.");
        }
    }

    /// <summary>For a check of the configuration file, which does not know the dynamic values.</summary>
    /// <exception cref="TlsException">A listener cannot start without dynamic values.</exception>
    public void CheckStaticStores()
    {
        if (_links.Values.FirstOrDefault(static link => link.StaticProblem is not null) is { } waiting)
        {
            throw Failure(waiting.Link, waiting.StaticProblem!);
        }
    }

    /// <summary>The dynamic configuration is up to date. What follows is a change, and is checked as one.</summary>
    /// <exception cref="TlsException">A listener has no usable stores, so the node must stop.</exception>
    public void OnLoaded()
    {
        lock (_lock)
        {
            // Those that can fail come last, because the others may be serving already.
            foreach (SecuredLink link in _links.Values.OrderBy(static link => link.StaticProblem is not null))
            {
                try
                {
                    link.OnLoaded(_configs!);
                }
                catch (TlsException failure)
                {
                    throw Failure(link.Link, failure.Message);
                }
            }
        }
    }

    /// <summary>For connections to this listener of other nodes; null if it has no TLS.</summary>
    public ITlsConnector? ConnectorFor(string listener) => _links.GetValueOrDefault(listener)?.Client;

    /// <summary>Adds TLS to a listener that has it. Warns if everybody in the network can use the listener.</summary>
    public IConnectionAcceptor Secure(ListenerEndpoint listener, IPAddress address, IConnectionAcceptor acceptor)
    {
        SecuredLink? link = listener.Protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl
            ? _links[listener.Name]
            : null;
        if (listener.Protocol is SecurityProtocol.Plaintext or SecurityProtocol.Ssl && !IPAddress.IsLoopback(address)
            && link?.Status.Parameters.ClientAuth != TlsClientAuth.Required)
        {
            events.TlsProblem($"The listener {listener} has no authentication: everybody who can reach it is "
                + "User:ANONYMOUS. Use SASL_SSL, or SSL with ssl.client.auth=required, or a loopback address.");
        }

        return link?.Server!.Secure(acceptor) ?? acceptor;
    }

    public string? ProblemOf(BrokerConfigs proposed)
    {
        lock (_lock)
        {
            return _links.Values.Select(link => link.ProblemOf(_configs!, proposed)).OfType<string>().FirstOrDefault();
        }
    }

    public void Follow(BrokerConfigs configs)
    {
        lock (_lock)
        {
            _configs = configs;
            Refresh();
        }
    }

    public bool Decides(string name) => _links.Keys.Any(link => link != TlsLink.ZooKeeper
        && (name.StartsWith("ssl.", StringComparison.Ordinal)
            || name.StartsWith($"listener.name.{link}.ssl.", StringComparison.OrdinalIgnoreCase)));

    public string? DynamicValueOf(string name) =>
        _links.Values.Select(link => link.DynamicInForce.GetValueOrDefault(name)).OfType<string>().FirstOrDefault();

    private static TlsException Failure(TlsLink link, string reason) => new($"TLS of {link}: {reason}");

    private SecuredLink OpenLink(TlsLink link)
    {
        try
        {
            return new SecuredLink(link, configuration, seams, events);
        }
        catch (TlsException failure)
        {
            throw Failure(link, failure.Message);
        }
    }

    private void Refresh()
    {
        lock (_lock)
        {
            foreach (SecuredLink link in _links.Values)
            {
                link.Refresh(_configs!);
            }
        }
    }

    private sealed class Reload(NodeTls tls, IMailbox mailbox, TimeSpan interval) : WorkItem
    {
        public override void Run() => mailbox.Arm(new Timer(tls, mailbox, interval), interval);
    }

    private sealed class Timer(NodeTls tls, IMailbox mailbox, TimeSpan interval) : TimerItem
    {
        public override void Fire()
        {
            mailbox.Arm(this, interval);
            tls.Refresh();
        }
    }
}
