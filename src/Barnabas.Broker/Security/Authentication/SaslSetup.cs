using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// Turns the SASL settings of a node into listeners and credentials, at its start. Blocks on files and on identity
/// providers, and throws <see cref="SaslException"/>.
/// </summary>
internal sealed class SaslSetup(NodeSeams seams, JavaSettings java, ScramAccounts accounts, IBrokerEvents events)
{
    /// <summary>More than one, because one may wait for an identity provider or a KDC.</summary>
    private const int Threads = 2;

    private const int NonceBytes = 18;

    private readonly OAuthSetup _oauth = new(seams, java, events.ClusterImpaired);
    private readonly KerberosSetup _kerberos = new(seams.Kerberos, java);
    private readonly LoginFailureLog _failures = new(events.ConnectionRefused);

    private IMailbox Accepting => field ??= seams.Scheduler.CreateBlockingMailbox("logins", Threads);

    /// <summary>Separate, so that the logins of clients cannot delay those of this node.</summary>
    private IMailbox Initiating => field ??= seams.Scheduler.CreateBlockingMailbox("peer-logins", Threads);

    /// <param name="ownMechanism">On the listener of the quorum, the mechanism of the controllers.</param>
    public SaslListener Listener(SaslSettings settings, string? ownMechanism)
    {
        List<OfferedMechanism> offered = [];
        List<string> lacks = [];
        foreach (string name in settings.Get(SaslKeys.EnabledMechanisms))
        {
            SaslSettings own = settings.For(name);
            ServerJaas jaas = ServerJaas.Find(own, java);
            if (Server(own, jaas, name == ownMechanism) is { } begin)
            {
                offered.Add(new OfferedMechanism(name, Filtered(begin, own), own.Get(SaslKeys.MaxReauthMs)));
                continue;
            }

            string options = name == SaslMechanisms.Plain ? "user_NAME=\"PASSWORD\"" : "keyTab=\"PATH\"";
            lacks.Add($"{name} is in {SaslKeys.EnabledMechanisms.Name} of listener {settings.Listener}, but "
                + $"{jaas.Source} lacks: {jaas.Module} required {options};");
            if (jaas.All.Count == 0)
            {
                throw new SaslException(lacks[^1]);
            }
        }

        if (offered.Count == 0)
        {
            throw new SaslException(lacks.FirstOrDefault()
                ?? $"Listener {settings.Listener} uses SASL, but {SaslKeys.EnabledMechanisms.Name} is empty");
        }

        // Apache Kafka starts with these, and refuses their logins.
        lacks.ForEach(problem => events.ClusterImpaired($"{problem} It is not offered."));
        return new SaslListener
        {
            Mechanisms = offered,
            MessageBytesMax = settings.Get(SaslKeys.MaxReceiveSize),
            LoginTimeout = TimeSpan.FromMilliseconds(settings.Get(SaslKeys.LoginTimeoutMs)),
            FailureDelay = TimeSpan.FromMilliseconds(settings.Get(SaslKeys.FailedAuthenticationDelayMs)),
            SlowSteps = Accepting,
            Time = seams.Time,
            Failures = _failures,
        };
    }

    /// <summary>Missing credentials are reported when they are needed: a single node never needs them.</summary>
    /// <param name="key">The key that names the mechanism.</param>
    public PeerCredentials Credentials(SaslSettings listener, ConfigKey<string> key)
    {
        string name = listener.Get(key);
        if (!SaslMechanisms.All.Contains(name))
        {
            throw new SaslException($"{key.Name} is {name}, allowed: {string.Join(", ", SaslMechanisms.All)}");
        }

        SaslSettings settings = listener.For(name);
        ServerJaas jaas = ServerJaas.Find(settings, java);
        (Func<string, ISaslClient>? begin, string needed) = name switch
        {
            SaslMechanisms.Gssapi => (jaas.Own.Count > 0 ? _kerberos.Client(settings, jaas) : null, "a principal"),
            SaslMechanisms.OAuthBearer => (
                _oauth.Client(settings, jaas), $"{SaslKeys.TokenEndpointUrl.Name}, clientId and clientSecret"),
            _ => (PasswordClient(name, jaas), "username and password"),
        };
        return new PeerCredentials(
            name,
            begin ?? (_ => throw new SaslException($"this node needs {needed} for it")),
            Initiating,
            $"{key.Name} and {jaas.Source}");
    }

    private static Func<ISaslServer> Filtered(Func<ISaslServer> begin, SaslSettings settings) =>
        settings.Mechanism != SaslMechanisms.Plain && settings.Get(SaslKeys.ReservedUsers) is { Count: > 0 } users
            ? () => new ReservedUsersFilter(begin(), users)
            : begin;

    /// <summary>Null if nobody could log in.</summary>
    private Func<ISaslServer>? Server(SaslSettings settings, ServerJaas jaas, bool isOfQuorum)
    {
        switch (settings.Mechanism)
        {
            case SaslMechanisms.Plain:
                PlainUsers users = new(jaas.Own, jaas.Source);
                return users.IsEmpty ? null : () => users;
            case SaslMechanisms.OAuthBearer:
                JwtValidator validator = _oauth.Validator(settings, jaas);
                return () => new OAuthBearerServer(validator);
            case SaslMechanisms.Gssapi:
                return jaas.Own.Count == 0 ? null : _kerberos.Server(settings, jaas);
            default:
                ScramAlgorithm algorithm = ScramAlgorithm.Find(settings.Mechanism)!;
                UserScramCredentialRecord? own = isOfQuorum && jaas.Login is var (user, password)
                    ? accounts.Derive(algorithm, user, password)
                    : null;
                return () => new ScramServer(algorithm, accounts, Nonce(), own);
        }
    }

    private Func<string, ISaslClient>? PasswordClient(string mechanism, ServerJaas jaas) =>
        jaas.Login is not var (user, password) ? null
        : ScramAlgorithm.Find(mechanism) is { } algorithm
            ? _ => new ScramClient(algorithm, user, password, Nonce(), isToken: jaas["tokenauth"] == "true")
            : _ => new PlainClient(user, password);

    private string Nonce()
    {
        Span<byte> bytes = stackalloc byte[NonceBytes];
        seams.Entropy.Fill(bytes);
        return Convert.ToHexStringLower(bytes);
    }
}
