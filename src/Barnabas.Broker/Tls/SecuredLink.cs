using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The certificates in use on one <see cref="TlsLink"/>, and their replacement. Calls block, and are made under the
/// lock of <see cref="NodeTls"/>; the properties can be read from any thread.
/// </summary>
internal sealed class SecuredLink
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromDays(1);

    private readonly NodeConfiguration _configuration;
    private readonly NodeSeams _seams;
    private readonly ITlsProvider _provider;
    private readonly ITlsEvents _events;
    private readonly string? _advertisedHost;
    private readonly TlsValues _static;
    private readonly Counter _handshakes = new();
    private readonly Counter _failures = new();
    private volatile TlsParameters _parameters;
    private volatile string? _refusal;
    private volatile TlsValues _inForce;
    private string _fingerprint;

    /// <summary>The values that were stored at the start could not be used, and no others have been since.</summary>
    private bool _hasFailedAtStart;

    private string[] _warnings = [];
    private MonotonicTime? _nextWarning;

    /// <exception cref="TlsException">The settings or the files cannot be used, and the link cannot wait.</exception>
    public SecuredLink(TlsLink link, NodeConfiguration configuration, NodeSeams seams, ITlsEvents events)
    {
        Link = link;
        _configuration = configuration;
        _seams = seams;
        _events = events;
        _provider = seams.Tls ?? throw new TlsException("this platform has no TLS");
        _advertisedHost = configuration.AdvertisedListeners.Concat(configuration.AdvertisedControllerListeners)
            .FirstOrDefault(endpoint => endpoint.Name == link.Name)?.Host;
        _inForce = _static = TlsValues.Of(link, BrokerConfigs.Of(configuration));
        try
        {
            TlsFiles files = new(_static, seams.Disk);
            (_parameters, _fingerprint) = (files.Parse(), files.Fingerprint);
            WarnOfSkipped(files);
        }
        catch (TlsException failure) when (!IsUsedWhileLoading)
        {
            StaticProblem = failure.Message;
            (_parameters, _fingerprint) = (new TlsParameters { IsServer = true, Trusted = [] }, "no stores");
        }

        Client = link.Connects ? Open(AsClient(_parameters)) : null;
        if (StaticProblem is null)
        {
            Server = OpenServer(_parameters);
            Announce();
        }
        else
        {
            events.TlsProblem($"TLS of {link}: {StaticProblem}. The node will stop when it has read the metadata, "
                + "unless a dynamic value replaces this.");
        }
    }

    public TlsLink Link { get; }

    public ITlsEndpoint? Server { get; private set; }

    public ITlsEndpoint? Client { get; }

    /// <summary>
    /// Why the values of the configuration file cannot be used, while the link waits for the dynamic ones. Meanwhile it
    /// has no <see cref="Server"/>, and its <see cref="Client"/> trusts nobody.
    /// </summary>
    public string? StaticProblem { get; private set; }

    /// <summary>
    /// The dynamic values with which the node has started; null while it loads them. Until then they are no change:
    /// they were in force before, and the configuration file may be outdated.
    /// </summary>
    public IReadOnlyDictionary<string, string>? AtStart { get; private set; }

    /// <inheritdoc cref="TlsValues.Dynamic"/>
    public IReadOnlyDictionary<string, string> DynamicInForce => _inForce.Dynamic;

    public TlsStatus Status => new(Link.Name, _parameters, _handshakes.Value, _failures.Value, _refusal is not null);

    private bool IsUsedWhileLoading =>
        Link.Name is TlsLink.Metrics or TlsLink.ZooKeeper
        || _configuration.ControllerListenerNames.Contains(Link.Name);

    /// <summary>Why <see cref="Refresh"/> would refuse the values that differ from the present ones.</summary>
    public string? ProblemOf(BrokerConfigs present, BrokerConfigs proposed)
    {
        TlsValues values = ValuesOf(proposed);
        TlsValues before = ValuesOf(present);
        if (values.Ignored.Except(before.Ignored).Select(static entry => entry.Key).FirstOrDefault() is { } name)
        {
            return $"{name} cannot be updated dynamically for the existing {Link}: set it in the configuration file "
                + "and restart the node";
        }

        try
        {
            if (!values.HasSameValues(before))
            {
                Validate(values, new TlsFiles(values, _seams.Disk));
            }

            return null;
        }
        catch (TlsException failure)
        {
            return $"The TLS configuration of {Link} is refused: {failure.Message}";
        }
    }

    /// <summary>
    /// Takes over changed values and files if they are valid. Existing connections stay. Dynamic values wait for
    /// <see cref="OnLoaded"/>, because those of a snapshot may have been replaced or deleted since.
    /// </summary>
    public void Refresh(BrokerConfigs configs)
    {
        if (StaticProblem is null)
        {
            Apply(AtStart is null ? _static : ValuesOf(configs));
        }
    }

    /// <summary>The dynamic values are up to date. They apply exactly, and what follows is a change.</summary>
    /// <exception cref="TlsException">Neither they nor those of the configuration file can be used.</exception>
    public void OnLoaded(BrokerConfigs configs)
    {
        TlsValues values = ValuesOf(configs);
        if (StaticProblem is not null)
        {
            TlsParameters first = new TlsFiles(values, _seams.Disk).Parse();
            (Server, _parameters, StaticProblem) = (OpenServer(first), first, null);
        }

        Apply(values);
        AtStart = configs.DynamicOwn;
    }

    private void Apply(TlsValues values)
    {
        WarnOfFixedKeys(values);
        try
        {
            TlsFiles files = new(values, _seams.Disk);
            if (files.Fingerprint != _fingerprint)
            {
                Install(Validate(values, files), files.Fingerprint);
                WarnOfSkipped(files);
                _nextWarning = null;
                Announce();
                if (files.RulesProblem is { } problem)
                {
                    _events.TlsProblem($"The {Link} refuses all client certificates, because of the dynamic value "
                        + $"{problem}. Delete it through another listener.");
                }
            }

            (_inForce, _refusal, _hasFailedAtStart) = (values, null, false);
        }
        catch (TlsException failure)
        {
            OnRefused(values, failure.Message);
        }

        WarnOfExpiry();
    }

    private void Install(TlsParameters parameters, string fingerprint)
    {
        if (fingerprint != _fingerprint)
        {
            Server?.Update(parameters);
            Client?.Update(AsClient(parameters));
            (_parameters, _fingerprint) = (parameters, fingerprint);
        }
    }

    /// <summary>
    /// Installs the stores of the configuration file as they are now; false if they cannot be used. An earlier content
    /// is never installed, because it may have an authority that was removed since.
    /// </summary>
    private bool TryInstallStatic()
    {
        try
        {
            TlsFiles files = new(_static, _seams.Disk);
            if (files.Fingerprint != _fingerprint)
            {
                TlsParameters parameters = files.Parse();
                // Throws if the library refuses them, also for the metrics, which have no endpoint here.
                _ = TryBetweenNodes(parameters, parameters);
                Install(parameters, files.Fingerprint);
                WarnOfSkipped(files);
            }

            return true;
        }
        catch (TlsException)
        {
            return false;
        }
    }

    private void OnRefused(TlsValues values, string reason)
    {
        _hasFailedAtStart |= AtStart is null;
        string consequence = "keeps its former TLS configuration";
        if (_hasFailedAtStart && values.DecidesClientsDynamically)
        {
            // The configuration file may trust an authority that has been removed since.
            consequence = "trusts no certificate until its dynamic TLS values can be used";
            Install(
                _parameters with { ClientAuth = values.ClientAuth, Trusted = [] }, $"no trust, {values.ClientAuth}");
        }
        else if (_hasFailedAtStart && TryInstallStatic())
        {
            consequence = "uses the TLS configuration of its file";
        }

        string message = $"The {Link} {consequence}: {reason}.{RemedyFor(values)}";
        if (message != _refusal)
        {
            _refusal = message;
            _events.TlsProblem(message);
        }
    }

    /// <summary>A request cannot delete the values if they shut out the controllers.</summary>
    private string RemedyFor(TlsValues refused)
    {
        if (refused.Dynamic.Count == 0)
        {
            return "";
        }

        IEnumerable<string> keys = SecurityKeys.IgnoredDynamicKeys.In(_configuration.Values)
            .Union(refused.Dynamic.Keys.Order(StringComparer.Ordinal));
        return " Correct the stores or the dynamic values. To start with the configuration file instead, check that "
            + "its stores are current, and add "
            + $"{SecurityKeys.IgnoredDynamicKeys.Name}={string.Join(',', keys)} to it.";
    }

    private static TlsParameters AsClient(TlsParameters server) =>
        server with { IsServer = false, ClientAuth = TlsClientAuth.None, MapUser = null };

    private TlsValues ValuesOf(BrokerConfigs configs) => TlsValues.Of(Link, configs, AtStart ?? configs.DynamicOwn);

    private ITlsEndpoint? OpenServer(TlsParameters parameters) =>
        Link.Serves && Link.Name != TlsLink.Metrics ? Open(parameters) : null;

    private ITlsEndpoint Open(TlsParameters parameters)
    {
        HandshakeLog log = new(Link, isOutgoing: !parameters.IsServer, _seams.Time, _events.TlsProblem);
        TlsEndpointOptions options = new($"tls-{(parameters.IsServer ? "" : "to-")}{Link.Name}")
        {
            HandshakeTimeout = TimeSpan.FromMilliseconds(TlsKeys.HandshakeTimeoutMs.In(_configuration.Values)),
            HandshakesMax = TlsKeys.HandshakesMax.In(_configuration.Values),
            Handshakes = _handshakes,
            Failed = (peer, failure) =>
            {
                _failures.Increment();
                log.Report(peer, failure);
            },
        };
        return _provider.Open(options, parameters);
    }

    private TlsParameters Validate(TlsValues values, TlsFiles files)
    {
        TlsParameters next = files.Parse();
        // Throws if the library refuses them.
        TlsFailure? failure = TryBetweenNodes(next, next);
        if (AtStart is null)
        {
            return next;
        }

        if (_hasFailedAtStart)
        {
            // There is nothing in force to compare with.
            return next.Certificate is { } own && CertificateChecks.OfValidity(own, _seams.Time.GetUtcNow()) is { } why
                ? throw new TlsException(why)
                : next;
        }

        if (CertificateChecks.OfChange(_parameters, next, values, _seams.Time.GetUtcNow()) is { } problem)
        {
            throw new TlsException(problem);
        }

        // Other nodes still have the former configuration. What fails already must not prevent its repair.
        if (Link is { Serves: true, Connects: true } && TryBetweenNodes(_parameters, _parameters) is null
            && (failure ?? TryBetweenNodes(_parameters, next) ?? TryBetweenNodes(next, _parameters)) is { } broken)
        {
            throw new TlsException($"nodes could not connect to each other any more, because {broken}; to change the "
                + "authority, first add the new one to the trust stores of all nodes");
        }

        return next;
    }

    /// <summary>A handshake in memory, as between two nodes with these parameters.</summary>
    private TlsFailure? TryBetweenNodes(TlsParameters client, TlsParameters server) => _provider.TryHandshake(
        AsClient(client) with { ChecksHostName = client.ChecksHostName && _advertisedHost is not null },
        server,
        _advertisedHost ?? "localhost");

    private void Announce()
    {
        string own = _parameters.Certificate is { } certificate
            ? $"the certificate '{certificate.Subject}', valid until {CertificateChecks.Format(certificate.NotAfter)}"
            : "no certificate";
        string trusted = _parameters.Trusted is { Count: var count }
            ? $"{count} certificate{(count == 1 ? "" : "s")}"
            : "the authorities of the system";
        _events.TlsConfigured($"TLS of {Link} uses {own}, and trusts {trusted}");
        if (Link is { Serves: true, Connects: true } && TryBetweenNodes(_parameters, _parameters) is { } failure)
        {
            _events.TlsProblem(
                $"Nodes with this node's TLS settings cannot connect to its {Link}: for them, {failure}.");
        }

        WarnOfExpiry();
    }

    /// <summary>Apache Kafka stores such values, and so did earlier releases.</summary>
    private void WarnOfFixedKeys(TlsValues values)
    {
        string[] warnings =
        [
            .. values.Inherited.Keys.Select(static name => $"The dynamic value of {name} applies instead of the "
                + "configuration file, and cannot be changed. Move it to the file, restart, and then delete it."),
            .. values.Ignored.Keys.Select(static name => $"The dynamic value of {name} is ignored: it was stored "
                + "while the node ran, would admit other clients than the configuration file does, or is listed in "
                + $"{SecurityKeys.IgnoredDynamicKeys.Name}. Copy it to the file, or delete it."),
        ];
        foreach (string warning in warnings.Except(_warnings))
        {
            _events.TlsProblem(warning);
        }

        _warnings = warnings;
    }

    private void WarnOfSkipped(TlsFiles files)
    {
        if (files.TrustProblem is { } problem)
        {
            _events.TlsProblem($"TLS of {Link}: {problem}.");
        }
    }

    private void WarnOfExpiry()
    {
        if (_parameters.Certificate is not { } own || _seams.Time.Monotonic < _nextWarning)
        {
            return;
        }

        foreach (string problem in _parameters.Chain.Prepend(own)
            .Select(certificate => CertificateChecks.OfExpiry(certificate, _seams.Time.GetUtcNow()))
            .OfType<string>())
        {
            _nextWarning = _seams.Time.Monotonic + WarningInterval;
            _events.TlsProblem($"TLS of {Link}: {problem}. Replace the key store; no restart is needed.");
        }
    }
}
