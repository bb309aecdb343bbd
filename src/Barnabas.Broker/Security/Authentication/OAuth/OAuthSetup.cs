using System.Net;

using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>Sets up both sides of OAUTHBEARER at the start of a node. Throws <see cref="SaslException"/>.</summary>
internal sealed class OAuthSetup(NodeSeams seams, JavaSettings java, Action<string> warn)
{
    private const string AllowedUrls = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private const string Extension = "extension_";

    private readonly Dictionary<KeySource, SigningKeys> _keys = [];

    /// <summary>Blocks while it reads the keys.</summary>
    public JwtValidator Validator(SaslSettings settings, ServerJaas jaas)
    {
        Uri address = AddressOf(settings, SaslKeys.JwksUrl) ?? throw Needs(settings, SaslKeys.JwksUrl, "signature");
        JwtRules rules = new(
            settings.Get(SaslKeys.ExpectedIssuer) is { Length: > 0 } issuer
                ? issuer
                : throw Needs(settings, SaslKeys.ExpectedIssuer, "issuer"),
            settings.Get(SaslKeys.ExpectedAudience) is { Count: > 0 } audiences
                ? audiences
                : throw Needs(settings, SaslKeys.ExpectedAudience, "audience"),
            TimeSpan.FromSeconds(Math.Max(0, settings.Get(SaslKeys.ClockSkewSeconds))),
            settings.Get(SaslKeys.SubjectClaim),
            settings.Get(SaslKeys.GroupsClaim))
        {
            ScopeClaim = settings.Get(SaslKeys.ScopeClaim),
            HasNoSessionLimit = settings.Get(SaslKeys.MaxReauthMs) <= 0,
        };
        IdentityProvider provider = ProviderOf(address, jaas, java);
        KeySource source = new(
            address.AbsoluteUri,
            provider.Roots?.ExportCertificatePems(),
            Period(settings.Get(SaslKeys.JwksRefreshMs)),
            (Period(settings.Get(SaslKeys.JwksBackoffMs)), Period(settings.Get(SaslKeys.JwksBackoffMaxMs))));
        if (!_keys.TryGetValue(source, out SigningKeys? keys))
        {
            keys = _keys[source] = ReadKeys(source, address, provider);
        }

        return new JwtValidator(rules, keys, seams.Time);
    }

    /// <summary>Begins logins with tokens that this node fetches; null if it is not configured to fetch any.</summary>
    public Func<string, ISaslClient>? Client(SaslSettings settings, ServerJaas jaas)
    {
        if (AddressOf(settings, SaslKeys.TokenEndpointUrl) is not { } address)
        {
            return null;
        }

        IdentityProvider provider = ProviderOf(address, jaas, java);
        Dictionary<string, string> extensions = jaas.Own.SelectMany(static entry => entry.Options)
            .Where(static option => option.Key.StartsWith(Extension, StringComparison.Ordinal))
            .DistinctBy(static option => option.Key)
            .ToDictionary(static option => option.Key[Extension.Length..], static option => option.Value);
        if (address.IsFile)
        {
            return _ => new OAuthBearerClient(provider.Read(address).Trim(), extensions);
        }

        if ((settings.Get(SaslKeys.OAuthClientId) ?? jaas["clientId"]) is not { } id
            || (settings.Get(SaslKeys.OAuthClientSecret) ?? jaas["clientSecret"]) is not { } secret)
        {
            return null;
        }

        if (settings.Find("sasl.oauthbearer.header.urlencode")?.Trim() == "true")
        {
            (id, secret) = (WebUtility.UrlEncode(id), WebUtility.UrlEncode(secret));
        }

        TokenEndpoint endpoint = new(address, id, secret, settings.Get(SaslKeys.OAuthScope) ?? jaas["scope"])
        {
            Provider = provider,
        };
        return _ => new FetchedTokenClient(endpoint, extensions);
    }

    /// <summary>With the authorities that are trusted for an address. Blocks while it reads them.</summary>
    public static IdentityProvider ProviderOf(Uri address, ServerJaas jaas, JavaSettings java)
    {
        string source = jaas.Source;
        if (address.Scheme == Uri.UriSchemeHttps && TlsValues.FindPlugIn(name => jaas[name]) is { } option)
        {
            throw new SaslException($"{source} sets {option}, but Java plug-ins are not loaded");
        }

        try
        {
            IdentityProvider own = IdentityProvider.FromJaasOptions(name => jaas[name]);
            if (own.Roots is not null || address.Scheme != Uri.UriSchemeHttps)
            {
                return own;
            }

            source = JavaSettings.TrustStoreProperty;
            Dictionary<string, string> ofJava = java.DefaultTrustStore();
            return IdentityProvider.FromJaasOptions(name => ofJava.GetValueOrDefault(name));
        }
        catch (SaslException error)
        {
            throw new SaslException($"The trust store in {source} cannot be used: {error.Message}");
        }
    }

    private static SaslException Needs(SaslSettings settings, ConfigKey key, string what) => new(
        $"OAUTHBEARER on listener {settings.Listener} needs {key.Name}, because the {what} of a token is always "
        + "checked");

    private static TimeSpan Period(long milliseconds) =>
        TimeSpan.FromMilliseconds(Math.Clamp(milliseconds, 10, int.MaxValue));

    private SigningKeys ReadKeys(KeySource source, Uri address, IdentityProvider provider)
    {
        bool isStarted = !address.IsFile;
        SigningKeys keys = new(IdentityProvider.NameOf(address), () => provider.Read(address), seams.Time, Warn)
        {
            IsFile = address.IsFile,
        };
        keys.Refresh();
        // A provider that is down must not keep the node from serving those who log in otherwise.
        if (!isStarted && keys.Problem is { } problem)
        {
            throw new SaslException($"{SaslKeys.JwksUrl.Name}: {problem}");
        }

        isStarted = true;
        keys.KeepFresh(
            seams.Scheduler.CreateBlockingMailbox($"jwks-{_keys.Count}", threads: 1), source.Interval, source.Backoff);
        return keys;

        void Warn(string text)
        {
            if (isStarted)
            {
                warn(text);
            }
        }
    }

    /// <summary>Only the node's file is read, so no client can make the node read an address of its choice.</summary>
    private Uri? AddressOf(SaslSettings settings, ConfigKey<string?> key)
    {
        if (settings.Get(key) is not { Length: > 0 } text)
        {
            return null;
        }

        if (IdentityProvider.ParseAddress(text) is not { } address)
        {
            throw new SaslException($"{key.Name} must be a URL that begins with https://, http:// or file:/");
        }

        return java[AllowedUrls]?.Split(',', StringSplitOptions.TrimEntries).Contains(text) == false
            ? throw new SaslException($"{key.Name} is not among the addresses of the system property {AllowedUrls}")
            : address;
    }

    /// <summary>Listeners share their keys only if they agree in all of this.</summary>
    private sealed record KeySource(
        string Address, string? Authorities, TimeSpan Interval, (TimeSpan Min, TimeSpan Max) Backoff);
}
