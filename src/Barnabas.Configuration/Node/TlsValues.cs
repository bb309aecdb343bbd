using System.Net.Security;
using System.Security.Authentication;

namespace Barnabas.Configuration;

/// <summary>
/// The <c>ssl.*</c> values that apply to one <see cref="TlsLink"/>. A key with the prefix of the listener takes
/// precedence over one without (KIP-103). Empty values count as not set, except where empty has a meaning.
/// </summary>
public sealed class TlsValues
{
    private const string JavaEngineFactory = "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory";

    /// <summary>Keys that select Java code, with the values that select what Java and Kafka come with.</summary>
    private static readonly (string Key, string[] Allowed)[] PlugIns =
    [
        ("ssl.engine.factory.class", [JavaEngineFactory]),
        ("ssl.provider", ["SunJSSE"]),
        ("ssl.keymanager.algorithm", ["SunX509", "NewSunX509", "PKIX", "IbmX509"]),
        ("ssl.trustmanager.algorithm", ["PKIX", "SunPKIX", "SunX509", "X509", "X.509", "IbmX509", "IbmPKIX"]),
    ];

    /// <summary>Parts of the names of the cipher suites that Java leaves out even if they are listed.</summary>
    private static readonly string[] DisabledSuites =
        ["_NULL_", "_anon_", "_EXPORT", "_RC4_", "_DES_", "_3DES_", "_ECDH_", "_MD5"];

    /// <summary>The keys that a running listener takes over, as in Apache Kafka.</summary>
    private static readonly ConfigKey[] Reconfigurable =
    [
        TlsKeys.KeyStoreType, TlsKeys.KeyStoreLocation, TlsKeys.KeyStorePassword, TlsKeys.KeyPassword,
        TlsKeys.CertificateChain, TlsKeys.PrivateKey,
        TlsKeys.TrustStoreType, TlsKeys.TrustStoreLocation, TlsKeys.TrustStorePassword, TlsKeys.TrustedCertificates,
    ];

    private readonly IReadOnlyDictionary<string, string>[] _layers;
    private readonly string _prefix;

    /// <param name="layers">The first one that has a key counts.</param>
    internal TlsValues(TlsLink link, params IReadOnlyDictionary<string, string>[] layers)
    {
        Link = link;
        _layers = layers;
        _prefix = IsZooKeeper ? "zookeeper." : $"listener.name.{link.Name.ToLowerInvariant()}.";
    }

    public TlsLink Link { get; }

    /// <summary>As in Apache Kafka, the key without a prefix applies only to listeners without SASL.</summary>
    public TlsClientAuth ClientAuth =>
        (Link.NamesUsers || NameOf(TlsKeys.ClientAuth) != TlsKeys.ClientAuth.Name ? this[TlsKeys.ClientAuth] : null)
        switch
        {
            null or "none" => TlsClientAuth.None,
            "requested" => TlsClientAuth.Requested,
            _ => TlsClientAuth.Required,
        };

    public bool ChecksHostName => TextOf(NameOf(TlsKeys.EndpointIdentification)) is not "";

    /// <summary>True if certificates of peers are checked, and there is no trust store for that.</summary>
    public bool TrustsSystem => (ClientAuth != TlsClientAuth.None || Link.Connects)
        && this[TlsKeys.TrustStoreLocation] is null
        && this[TlsKeys.TrustedCertificates] is null;

    public SslProtocols Protocols
    {
        get
        {
            string[] names = TextOf(NameOf(TlsKeys.EnabledProtocols)) is null && !IsZooKeeper
                ? [.. (IReadOnlyList<string>)TlsKeys.EnabledProtocols.Default!]
                : ListOf(TlsKeys.EnabledProtocols);
            if (names.Length == 0)
            {
                object? highest =
                    this[TlsKeys.Protocol] ?? (IsZooKeeper ? ZooKeeperTlsKeys.Protocol : TlsKeys.Protocol).Default;
                names = highest is "TLSv1.2" ? ["TLSv1.2"] : ["TLSv1.2", "TLSv1.3"];
            }

            return (names.Contains("TLSv1.2") ? SslProtocols.Tls12 : 0)
                | (names.Contains("TLSv1.3") ? SslProtocols.Tls13 : 0);
        }
    }

    public IReadOnlyList<TlsCipherSuite> CipherSuites =>
    [
        .. SuiteNames.Where(static name => !DisabledSuites.Any(part => name.Contains(part, StringComparison.Ordinal)))
            .Select(SuiteOf).OfType<TlsCipherSuite>(),
    ];

    private bool IsZooKeeper => Link.Name == TlsLink.ZooKeeper;

    private bool NamesByCertificate => Link is { Serves: true, NamesUsers: true } && ClientAuth != TlsClientAuth.None;

    // Java lists this signal among its cipher suites.
    private IEnumerable<string> SuiteNames =>
        ListOf(TlsKeys.CipherSuites).Except(["TLS_EMPTY_RENEGOTIATION_INFO_SCSV"]);

    /// <summary>The value of a key of <see cref="TlsKeys"/>; null if it is not set or empty.</summary>
    public string? this[ConfigKey key] => TextOf(NameOf(key)) is { Length: > 0 } text ? text : null;

    /// <summary>The dynamic values that apply although they cannot be changed at run time, by their names.</summary>
    public IReadOnlyDictionary<string, string> Inherited { get; private init; } = new Dictionary<string, string>();

    /// <summary>The dynamic values that differ from those in force and do not apply, by their names.</summary>
    public IReadOnlyDictionary<string, string> Ignored { get; private init; } = new Dictionary<string, string>();

    /// <summary>The dynamic values that apply or equal the file's, by their names. Contains secrets.</summary>
    public IReadOnlyDictionary<string, string> Dynamic { get; private init; } = new Dictionary<string, string>();

    /// <summary>True if dynamic values have a say in which client certificates are admitted, or as whom.</summary>
    public bool DecidesClientsDynamically { get; private init; }

    /// <summary>The values for a node that starts with this configuration.</summary>
    public static TlsValues Of(TlsLink link, BrokerConfigs broker) => Of(link, broker, broker.DynamicOwn);

    /// <summary>
    /// Dynamic values can replace the stores of a listener at any time. Others apply as they were stored at the start,
    /// as in Apache Kafka with ZooKeeper, until they are deleted. They cannot turn off a check of the file. In KRaft
    /// mode, where Kafka may have ignored them, they can only refuse more clients than the file does.
    /// </summary>
    /// <param name="atStart">The dynamic values of the broker when it started.</param>
    public static TlsValues Of(TlsLink link, BrokerConfigs broker, IReadOnlyDictionary<string, string> atStart)
    {
        TlsValues written = new(link, broker.Written);
        TlsValues stored = new(link, broker.DynamicOwn, broker.Written);
        bool isKRaftMode = NodeKeys.ProcessRoles.In(broker.Values) is { Count: > 0 };
        Dictionary<string, string> stores = [];
        Dictionary<string, string> inherited = [];
        Dictionary<string, string> ignored = [];
        Dictionary<string, string> unchanged = [];
        IReadOnlyList<string> overruled = SecurityKeys.IgnoredDynamicKeys.In(broker.Values);
        foreach (ConfigKey key in written.IsZooKeeper ? [] : TlsKeys.WithEffect.Concat(TlsKeys.WithoutEffect))
        {
            string name = stored.NameOf(key);
            if (!key.Name.StartsWith("ssl.", StringComparison.Ordinal)
                || !broker.DynamicOwn.TryGetValue(name, out string? text)
                || (name == key.Name && !CountsWithoutPrefix(key, link)))
            {
                continue;
            }

            if (Reconfigurable.Contains(key) && !overruled.Contains(name))
            {
                stores[name] = text;
                continue;
            }

            string? inForce = written.InForce(key);
            if (atStart.TryGetValue(name, out string? first) && JavaText.Trim(first) != inForce && Applies(name, first))
            {
                inForce = inherited[name] = JavaText.Trim(first);
            }

            (JavaText.Trim(text) == inForce ? unchanged : ignored)[name] = text;
        }

        return new TlsValues(link, stores, inherited, broker.Written)
        {
            Inherited = inherited,
            Ignored = ignored,
            Dynamic = stores.Concat(unchanged).Concat(inherited).DistinctBy(static entry => entry.Key).ToDictionary(),
            DecidesClientsDynamically = inherited.Count > 0
                || stores.Keys.Any(static name => name.Contains(".ssl.truststore.", StringComparison.Ordinal)),
        };

        bool Applies(string name, string text)
        {
            TlsValues changed = new(link, new Dictionary<string, string> { [name] = text }, broker.Written);
            return !overruled.Contains(name)
                && !changed.ChecksLessThan(written)
                && !(isKRaftMode && changed.AdmitsOthersThan(written));
        }
    }

    /// <summary>True if the name is an <c>ssl.*</c> key that a listener does not take over at run time.</summary>
    public static bool NeedsRestart(string name) =>
        TlsKeys.WithEffect.Concat(TlsKeys.WithoutEffect).Except(Reconfigurable).Any(key =>
            key.Name.StartsWith("ssl.", StringComparison.Ordinal)
            && (name == key.Name
                || (name.StartsWith("listener.name.", StringComparison.Ordinal)
                    && name.EndsWith($".{key.Name}", StringComparison.Ordinal))));

    /// <summary>The first key whose value selects a Java plug-in; null if there is none.</summary>
    public static string? FindPlugIn(Func<string, string?> valueOf) => Array.Find(PlugIns, plugIn =>
        valueOf(plugIn.Key)?.Trim() is { Length: > 0 } text
        && !plugIn.Allowed.Contains(text, StringComparer.OrdinalIgnoreCase)).Key;

    /// <summary>Those of <see cref="Ignored"/> that would make a client another user than it is now.</summary>
    public IEnumerable<(string Name, string? InForce)> IdentityConflicts()
    {
        TlsValues stored = new(Link, [Ignored, .. _layers]);
        if (stored.NamesByCertificate != NamesByCertificate)
        {
            yield return (stored.NameOf(TlsKeys.ClientAuth), InForce(TlsKeys.ClientAuth));
        }

        string rules = stored.NameOf(TlsKeys.MappingRules);
        if ((NamesByCertificate || stored.NamesByCertificate) && Ignored.ContainsKey(rules))
        {
            yield return (rules, InForce(TlsKeys.MappingRules));
        }
    }

    public static TlsValues OfZooKeeper(IReadOnlyDictionary<string, string> properties) =>
        new(new TlsLink(TlsLink.ZooKeeper, Serves: false, Connects: true, NamesUsers: false), properties);

    /// <summary>The name under which a key is set: with the prefix or without.</summary>
    public string NameOf(ConfigKey key) => NameOf(key.Name);

    public bool HasSameValues(TlsValues other) => Texts().SequenceEqual(other.Texts());

    /// <summary>The value of each key as written, null if it is not set. Contains secrets.</summary>
    public IEnumerable<string?> Texts() => TlsKeys.WithEffect.Concat(TlsKeys.WithoutEffect)
        .Select(key => TextOf(NameOf(key)));

    /// <summary>What is wrong without looking at files, each with the name of its key. Contains no secret.</summary>
    public IEnumerable<(string Key, string Message)> Problems() =>
        [.. ValueProblems(), .. StoreProblems(), .. TrustProblems(), .. ProtocolProblems()];

    private static TlsCipherSuite? SuiteOf(string name) =>
        // Otherwise a number would pass, too. Java begins the names of some old suites with SSL.
        char.IsAsciiLetter(name[0])
        && Enum.TryParse(name.Replace("SSL_", "TLS_", StringComparison.Ordinal), out TlsCipherSuite suite)
            ? suite
            : null;

    /// <summary>Kafka ignores a dynamic store or read-only key that lacks the prefix of a listener.</summary>
    private static bool CountsWithoutPrefix(ConfigKey key, TlsLink link) =>
        key.Mode == DynamicMode.PerBroker
        && !Reconfigurable.Contains(key)
        && (key != TlsKeys.ClientAuth || link.NamesUsers);

    private string? InForce(ConfigKey key) =>
        key == TlsKeys.ClientAuth && ClientAuth == TlsClientAuth.None
            ? "none"
            : TextOf(NameOf(key)) ?? key.Print(key.Default);

    private bool ChecksLessThan(TlsValues other) =>
        ClientAuth < other.ClientAuth || (other.ChecksHostName && !ChecksHostName);

    /// <summary>True if a client could get in that the other values refuse, or as another user.</summary>
    private bool AdmitsOthersThan(TlsValues other) =>
        NamesByCertificate != other.NamesByCertificate
        || InForce(TlsKeys.MappingRules) != other.InForce(TlsKeys.MappingRules)
        || (Protocols & ~other.Protocols) != SslProtocols.None
        || (other.SuiteNames.Any() && (!SuiteNames.Any() || SuiteNames.Except(other.SuiteNames).Any()));

    private string NameOf(string key) => IsZooKeeper || TextOf(_prefix + key) is not null ? _prefix + key : key;

    private string? TextOf(string name) =>
        _layers.Select(layer => layer.GetValueOrDefault(name)).OfType<string>().Select(JavaText.Trim).FirstOrDefault();

    private string[] ListOf(ConfigKey key) =>
        this[key]?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    private IEnumerable<(string, string)> ValueProblems()
    {
        foreach (ConfigKey key in (ConfigKey[])[TlsKeys.ClientAuth, TlsKeys.AllowDnChanges, TlsKeys.AllowSanChanges])
        {
            if (TextOf(NameOf(key)) is { } text && !key.TryParse(text, out _, out string? problem))
            {
                yield return (NameOf(key), problem.Replace(key.Name, NameOf(key), StringComparison.Ordinal));
            }
        }

        (string, string[])[] limited =
        [
            .. PlugIns,
            (TlsKeys.KeyStoreType.Name, ["JKS", "PKCS12", "PEM"]),
            (TlsKeys.TrustStoreType.Name, ["JKS", "PKCS12", "PEM"]),
        ];
        foreach ((string key, string[] allowed) in limited)
        {
            string name = NameOf(key);
            if (TextOf(name) is { Length: > 0 } text && !allowed.Contains(text, StringComparer.OrdinalIgnoreCase))
            {
                yield return (
                    name, $"{name}={text}: Java plug-ins are not loaded, allowed: {string.Join(", ", allowed)}");
            }
        }

        foreach (string name in (string[])[NameOf("ssl.crl.enable"), NameOf("ssl.ocsp.enable")])
        {
            if (IsZooKeeper && string.Equals(TextOf(name), "true", StringComparison.OrdinalIgnoreCase))
            {
                yield return (name, $"{name}=true: the revocation of certificates cannot be checked");
            }
        }
    }

    private IEnumerable<(string, string)> StoreProblems()
    {
        string location = NameOf(TlsKeys.KeyStoreLocation);
        string key = NameOf(TlsKeys.PrivateKey);
        if ((this[TlsKeys.PrivateKey] is null) != (this[TlsKeys.CertificateChain] is null))
        {
            yield return (key, $"{key} and {NameOf(TlsKeys.CertificateChain)} must be set together");
        }
        else if (this[TlsKeys.PrivateKey] is not null && this[TlsKeys.KeyStoreLocation] is not null)
        {
            yield return (key, $"Only one of {key} and {location} can be set");
        }
        else if (Link.Serves && this[TlsKeys.PrivateKey] is null && this[TlsKeys.KeyStoreLocation] is null)
        {
            yield return (location, $"The {Link} uses TLS and needs a certificate: set {location}");
        }

        if (this[TlsKeys.TrustedCertificates] is not null && this[TlsKeys.TrustStoreLocation] is not null)
        {
            string certificates = NameOf(TlsKeys.TrustedCertificates);
            yield return (
                certificates, $"Only one of {certificates} and {NameOf(TlsKeys.TrustStoreLocation)} can be set");
        }
    }

    /// <summary>Unfinished settings must not fall back to defaults that admit more.</summary>
    private IEnumerable<(string, string)> TrustProblems()
    {
        string location = NameOf(TlsKeys.TrustStoreLocation);
        string[] stores = [location, NameOf(TlsKeys.TrustedCertificates)];
        if (TrustsSystem && Array.Find(stores, name => TextOf(name) is "") is { } empty)
        {
            yield return (empty, $"{empty} is empty. Set it, or remove it to trust all public authorities");
        }
        else if (TrustsSystem && this[TlsKeys.TrustStorePassword] is not null)
        {
            yield return (location, $"{NameOf(TlsKeys.TrustStorePassword)} is set, but {location} is not");
        }

        string rules = NameOf(TlsKeys.MappingRules);
        if (Link.NamesUsers && ClientAuth != TlsClientAuth.None && TextOf(rules) is "")
        {
            yield return (rules, $"{rules} is empty, which names no user. Set rules, or DEFAULT");
        }
    }

    private IEnumerable<(string, string)> ProtocolProblems()
    {
        string protocols = NameOf(TlsKeys.EnabledProtocols);
        if (Protocols == SslProtocols.None)
        {
            yield return (protocols, $"{protocols} must contain TLSv1.2 or TLSv1.3");
        }

        string suites = NameOf(TlsKeys.CipherSuites);
        foreach (string name in SuiteNames.Where(static name => SuiteOf(name) is null))
        {
            yield return (
                suites, $"{suites} contains {name}, which is no standard name such as TLS_AES_256_GCM_SHA384");
        }

        if (CipherSuites.Count == 0 && ListOf(TlsKeys.CipherSuites).Length > 0
            && SuiteNames.All(static name => SuiteOf(name) is not null))
        {
            yield return (suites, $"{suites} contains no secure suite, such as TLS_AES_256_GCM_SHA384");
        }
    }
}
