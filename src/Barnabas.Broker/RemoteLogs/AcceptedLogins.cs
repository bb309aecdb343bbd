using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// Who can log in to a node by its configuration, and as which user. Backups contain these texts, and a restore refuses
/// a node with one that they lack. So a changed wording makes earlier backups refuse every node.
/// </summary>
public sealed class AcceptedLogins
{
    private const string UserOption = "user_";

    private readonly SortedSet<string> _rules = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _passwords = [];
    private readonly List<string> _problems = [];
    private readonly NodeConfiguration _node;
    private readonly JavaSettings _java;
    private readonly IDisk _disk;

    private AcceptedLogins(
        NodeConfiguration node, BrokerConfigs configs, JavaSettings java, IDisk disk, IEnumerable<string> ofOthers)
    {
        (_node, _java, _disk) = (node, java, disk);
        string[] served = [.. node.Listeners.Select(static listener => listener.Name)];
        foreach (string name in served.Union(ofOthers))
        {
            try
            {
                TlsLink? link = node.TlsLinks.FirstOrDefault(tlsLink => tlsLink.Name == name);
                bool needsCertificate = link is not null && AddCertificates(TlsValues.Of(link, configs));
                if (node.ProtocolOf(name) is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl)
                {
                    bool isOfQuorum = node.ControllerListenerNames is [var first, ..] && first == name;
                    AddSasl(new(node.Written, name), served.Contains(name), isOfQuorum);
                    if (!needsCertificate)
                    {
                        Add(name, "logins without a client certificate");
                    }
                }
            }
            catch (Exception failure) when (failure is TlsException or SaslException)
            {
                _problems.Add($"listener {name}: {failure.Message}");
            }
        }
    }

    /// <summary>Each admits somebody. They contain no secrets.</summary>
    public IReadOnlyCollection<string> Rules => _rules;

    /// <summary>Hashes without a salt, by the rule of their user or a name of their file. They are secrets.</summary>
    public IReadOnlyDictionary<string, string> Passwords => _passwords;

    /// <summary>Why listeners are missing from the rules.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Those of the node's own listeners. Blocks while it reads the files that they name.</summary>
    /// <param name="configs">With the dynamic values, which can replace a trust store.</param>
    public static AcceptedLogins Of(NodeConfiguration node, BrokerConfigs configs, JavaSettings java, IDisk disk) =>
        new(node, configs, java, disk, []);

    /// <summary>
    /// For a backup. Dedicated controllers save nothing, so a broker adds what its own file says about their listener,
    /// including its login and the authorities that it trusts.
    /// </summary>
    public static AcceptedLogins WithControllers(
        NodeConfiguration node, BrokerConfigs configs, JavaSettings java, IDisk disk) =>
        new(node, configs, java, disk, node.ControllerListenerNames.Take(1));

    private static IEnumerable<string> TokenRules(SaslSettings settings) =>
    [
        .. settings.Get(SaslKeys.ExpectedAudience).Select(static audience => $"tokens for the audience {audience}"),
        $"tokens of the issuer {settings.Get(SaslKeys.ExpectedIssuer)}",
        $"tokens with the user in '{settings.Get(SaslKeys.SubjectClaim)}' "
            + $"and the groups in '{settings.Get(SaslKeys.GroupsClaim)}'",
        IdentityProvider.ParseAddress(settings.Get(SaslKeys.JwksUrl) ?? "") switch
        {
            null => "tokens without signing keys",
            // An old copy of a file may have a key that was revoked since.
            { IsFile: true } file => $"tokens signed by the keys in a file ({Hash(new IdentityProvider().Read(file))})",
            // The other parts of a URL may be secret.
            Uri keys => $"tokens signed by the keys at {keys.Scheme}://{keys.Authority}{keys.AbsolutePath}",
        },
    ];

    private static string Hash(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <summary>Returns true if clients must have a certificate.</summary>
    private bool AddCertificates(TlsValues values)
    {
        string listener = values.Link.Name;
        if (values is { Link.Serves: true, ClientAuth: TlsClientAuth.None })
        {
            return false;
        }

        TlsParameters tls = new TlsFiles(values, _disk).Parse();
        if (tls.Trusted is null)
        {
            Add(listener, "certificates of all public authorities");
        }

        foreach (X509Certificate2 issuer in tls.Trusted ?? [])
        {
            Add(listener, $"certificates of '{issuer.Subject}' ({issuer.GetCertHashString(HashAlgorithmName.SHA256)})");
        }

        if (values.Link.NamesUsers)
        {
            Add(listener, $"the principal mapping rules {values[TlsKeys.MappingRules] ?? "DEFAULT"}");
        }

        foreach (X509Certificate2? certificate in tls.Chain.Concat(tls.Trusted ?? []).Append(tls.Certificate))
        {
            certificate?.Dispose();
        }

        return values.ClientAuth == TlsClientAuth.Required;
    }

    private void AddSasl(SaslSettings listener, bool isServed, bool isOfQuorum)
    {
        string? ofQuorum = isOfQuorum ? listener.Get(SaslKeys.ControllerMechanism) : null;
        IEnumerable<string> enabled = listener.Get(SaslKeys.EnabledMechanisms);
        foreach (string mechanism in isServed ? enabled : enabled.Append(ofQuorum!))
        {
            SaslSettings settings = listener.For(mechanism);
            ServerJaas jaas = ServerJaas.Find(settings, _java);
            if (isServed && jaas.All.Count == 0 && mechanism == SaslMechanisms.Plain)
            {
                // The node would not start like this, so it gets its users from somewhere that is unknown here.
                throw new SaslException($"{jaas.Source} is missing. Set KAFKA_OPTS as for the node");
            }

            AddMechanism(settings, jaas);
            AddSecrets(settings, jaas, isServed);
            bool acceptsOwn = mechanism == ofQuorum && (!isServed || ScramAlgorithm.Find(mechanism) is not null);
            if (acceptsOwn && jaas.Login is var (user, password))
            {
                AddUser(settings, user, password);
            }
        }
    }

    private void AddMechanism(SaslSettings settings, ServerJaas jaas)
    {
        if (settings.Mechanism == SaslMechanisms.Plain)
        {
            foreach ((string option, string password) in jaas.Own.SelectMany(static entry => entry.Options)
                .Where(static option => option.Key.StartsWith(UserOption, StringComparison.Ordinal)))
            {
                AddUser(settings, option[UserOption.Length..], password);
            }

            return;
        }

        string reserved = string.Join(',', settings.Get(SaslKeys.ReservedUsers).Order(StringComparer.Ordinal));
        IEnumerable<string> rules = settings.Mechanism switch
        {
            SaslMechanisms.OAuthBearer => [.. TokenRules(settings), .. ProviderRules(settings, jaas)],
            SaslMechanisms.Gssapi =>
            [
                $"the Kerberos realm {jaas["principal"]?.Split('@').ElementAtOrDefault(1) ?? "of krb5.conf"}",
                $"the Kerberos rules {string.Join(',', settings.Get(SaslKeys.PrincipalToLocalRules))}",
            ],
            _ => [],
        };
        foreach (string rule in rules.Append($"{settings.Mechanism} for all but the reserved users [{reserved}]"))
        {
            Add(settings.Listener, rule);
        }
    }

    /// <summary>Whoever can pose as the provider can publish signing keys.</summary>
    private List<string> ProviderRules(SaslSettings settings, ServerJaas jaas)
    {
        const string Rule = "signing keys from a provider that is certified by";
        if (IdentityProvider.ParseAddress(settings.Get(SaslKeys.JwksUrl) ?? "") is not { Scheme: "https" } address)
        {
            return [];
        }

        if (OAuthSetup.ProviderOf(address, jaas, _java).Roots is not { } roots)
        {
            return [$"{Rule} any public authority"];
        }

        List<string> rules = [];
        foreach (X509Certificate2 root in roots)
        {
            rules.Add($"{Rule} '{root.Subject}' ({root.GetCertHashString(HashAlgorithmName.SHA256)})");
            root.Dispose();
        }

        return rules;
    }

    /// <summary>An old key admits the tokens or tickets that its replacement has revoked.</summary>
    private void AddSecrets(SaslSettings settings, ServerJaas jaas, bool isServed)
    {
        if (ScramAlgorithm.Find(settings.Mechanism) is not null
            && TokenKeys.SecretKey.In(_node.Values) is { Length: > 0 } key)
        {
            _passwords.TryAdd(Add(settings.Listener, $"the tokens of {TokenKeys.SecretKey.Name}"), Hash(key));
        }
        else if (settings.Mechanism == SaslMechanisms.Gssapi && isServed)
        {
            AddFile(settings.Listener, "keytab", KerberosJaas.PathOf(jaas["keyTab"]));
            AddFile(settings.Listener, "krb5.conf", _java["java.security.krb5.conf"]);
        }
    }

    /// <summary>It is no rule, and is compared only with that of the same node: each host has its own.</summary>
    private void AddFile(string listener, string kind, string? path)
    {
        string name = $"listener {listener} with the {kind} of node {_node.NodeId}";
        _passwords[name] = "";
        if (path is not { Length: > 0 })
        {
            return;
        }

        try
        {
            using IDiskFile file = _disk.Open(Path.GetFullPath(path), FileOpening.Read);
            byte[] bytes = new byte[Math.Min(file.Length, StoreFile.BytesMax)];
            _passwords[name] = Convert.ToHexString(SHA256.HashData(bytes.AsSpan(0, file.Read(bytes, 0))));
        }
        catch (Exception failure) when (failure is DiskException or ArgumentException)
        {
            _problems.Add($"listener {listener}: its {kind} cannot be read: {failure.Message}");
        }
    }

    private void AddUser(SaslSettings settings, string user, string password) =>
        _passwords.TryAdd(Add(settings.Listener, $"the {settings.Mechanism} user {user}"), Hash(password));

    private string Add(string listener, string admitted)
    {
        string rule = $"listener {listener} with {admitted}";
        _rules.Add(rule);
        return rule;
    }
}
