using System.Net;
using Barnabas.Security;

namespace Barnabas.Client;

/// <summary>
/// Reads the <c>sasl.*</c> properties. User name and password come from <c>sasl.jaas.config</c>, as in Java, or from
/// <c>sasl.username</c> and <c>sasl.password</c>, as in librdkafka.
/// </summary>
internal static class SaslProperties
{
    private const string EndpointKey = "sasl.oauthbearer.token.endpoint.url";
    private const string ExtensionsKey = "sasl.oauthbearer.extensions";
    private const string JaasExtension = "extension_";

    public static string Mechanism(OptionReader reader) =>
        reader.Text("sasl.mechanism") ?? reader.Text("sasl.mechanisms") ?? "GSSAPI";

    public static SaslCredentials Read(OptionReader reader)
    {
        string mechanism = Mechanism(reader);
        string? jaas = reader.Text("sasl.jaas.config");
        string? user = reader.Text("sasl.username") ?? Option(jaas, "username");
        string? password = reader.Text("sasl.password") ?? Option(jaas, "password");
        bool isToken = string.Equals(Option(jaas, "tokenauth"), "true", StringComparison.OrdinalIgnoreCase);
        if (mechanism is "OAUTHBEARER")
        {
            return OAuth(reader, jaas);
        }

        if (mechanism is "GSSAPI")
        {
            return KerberosProperties.Read(reader);
        }

        if (mechanism is not ("PLAIN" or "SCRAM-SHA-256" or "SCRAM-SHA-512"))
        {
            throw new ClientOptionException(
                "sasl.mechanism", mechanism, "must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI");
        }

        if (user is null || password is null)
        {
            throw new ClientOptionException(
                "sasl.jaas.config", null, "must contain username and password; or set sasl.username and sasl.password");
        }

        return mechanism switch
        {
            "PLAIN" => SaslCredentials.Plain(user, password),
            "SCRAM-SHA-256" => SaslCredentials.ScramSha256(user, password, isToken),
            _ => SaslCredentials.ScramSha512(user, password, isToken),
        };
    }

    private static SaslCredentials OAuth(OptionReader reader, string? jaas)
    {
        string? endpoint = reader.Text(EndpointKey);
        Uri? address = IdentityProvider.ParseAddress(endpoint ?? "");
        ClientCredentialsToken? tokens = address is { IsFile: true } ? null : Tokens(reader, jaas, address);
        Dictionary<string, string> extensions = Extensions(reader, jaas);
        try
        {
            return tokens is null
                ? SaslCredentials.OAuthBearer(new TokenFile(address!).ReadAsync, extensions)
                : SaslCredentials.ClientCredentials(tokens, extensions);
        }
        catch (ArgumentException error)
        {
            throw new ClientOptionException(ExtensionsKey, null, error.Message);
        }
    }

    private static ClientCredentialsToken Tokens(OptionReader reader, string? jaas, Uri? endpoint)
    {
        string? id = reader.Text("sasl.oauthbearer.client.credentials.client.id")
            ?? reader.Text("sasl.oauthbearer.client.id") ?? Option(jaas, "clientId");
        string? secret = reader.Text("sasl.oauthbearer.client.credentials.client.secret")
            ?? reader.Text("sasl.oauthbearer.client.secret") ?? Option(jaas, "clientSecret");
        string? scope = reader.Text("sasl.oauthbearer.scope") ?? Option(jaas, "scope");
        if (id is null || secret is null || endpoint is null)
        {
            throw new ClientOptionException(
                EndpointKey,
                reader.Text(EndpointKey),
                "requires a URL, a client id and a client secret; or a file: with a token; or set Sasl to "
                + "SaslCredentials.OAuthBearer(…)");
        }

        if (reader.Flag("sasl.oauthbearer.header.urlencode", false))
        {
            // What RFC 6749, section 2.3.1 asks for. Not the default, because some providers do not decode them.
            (id, secret) = (WebUtility.UrlEncode(id), WebUtility.UrlEncode(secret));
        }

        return new ClientCredentialsToken(endpoint, id, secret, scope, Provider(reader, jaas));
    }

    // librdkafka has properties for the authorities of the provider; Java has options of the login module.
    private static IdentityProvider Provider(OptionReader reader, string? jaas)
    {
        string? path = reader.Text("https.ca.location") is { } location and not "probe" ? location : null;
        string? pem = reader.Text("https.ca.pem");
        try
        {
            return IdentityProvider.FromJaasOptions(name => name switch
            {
                "ssl.truststore.location" => path ?? Option(jaas, name),
                "ssl.truststore.certificates" => pem ?? Option(jaas, name),
                _ => Option(jaas, name),
            });
        }
        catch (SaslException error)
        {
            string key = path is not null ? "https.ca.location" : pem is not null ? "https.ca.pem" : "sasl.jaas.config";
            throw new ClientOptionException(key, path, $"has a trust store that cannot be used: {error.Message}");
        }
    }

    // librdkafka has a list of them; Java has an option of the login module for each.
    private static Dictionary<string, string> Extensions(OptionReader reader, string? jaas)
    {
        Dictionary<string, string> extensions = new(StringComparer.Ordinal);
        foreach ((string name, string value) in JaasParser.FindOptions(jaas ?? ""))
        {
            if (name.StartsWith(JaasExtension, StringComparison.Ordinal))
            {
                extensions[name[JaasExtension.Length..]] = value;
            }
        }

        foreach (string extension in reader.List(ExtensionsKey))
        {
            string[] parts = extension.Split('=', 2);
            extensions[parts[0]] = parts.Length == 2
                ? parts[1]
                : throw new ClientOptionException(ExtensionsKey, extension, "must be name=value");
        }

        return extensions;
    }

    public static string? Option(string? jaas, string name) => JaasParser.FindOptions(jaas ?? "")
        .Where(option => option.Key == name).Select(static option => option.Value).LastOrDefault();
}
