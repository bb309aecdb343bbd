using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Client;

/// <summary>Reads the properties of GSSAPI, those of Java in <c>sasl.jaas.config</c> and those of librdkafka.</summary>
internal static class KerberosProperties
{
    private const string JaasKey = "sasl.jaas.config";
    private const string KeytabKey = "sasl.kerberos.keytab";
    private const string PrincipalKey = "sasl.kerberos.principal";

    /// <summary>
    /// For .NET's binding of the Kerberos library, which takes the identity only from the environment. What the
    /// properties name instead is refused if it differs, and reported as ignored if that cannot be determined.
    /// </summary>
    public static SaslCredentials Read(OptionReader reader)
    {
        KerberosIdentity named = IdentityOf(reader);
        if (named.Keytab is { } keytab && keytab != PathInVariable("KRB5_CLIENT_KTNAME"))
        {
            throw new ClientOptionException(
                KeytabKey, keytab, "must be named by the environment variable KRB5_CLIENT_KTNAME");
        }

        string? cache = PathInVariable("KRB5CCNAME");
        if (named.TicketCache is not null && named.TicketCache != cache)
        {
            reader.Ignore($"ticketCache in {JaasKey}");
        }

        // Other kinds of caches begin with their type, such as KEYRING:.
        bool isFile = !OperatingSystem.IsWindows() && cache is { Length: > 0 }
            && !cache.Contains(':', StringComparison.Ordinal);
        if (named.Principal is not null && !isFile)
        {
            reader.Ignore(Option(reader, "principal") is null ? PrincipalKey : $"principal in {JaasKey}");
        }

        string service = ServiceOf(reader);
        TicketCacheCheck? check = isFile && named.Principal is { } principal ? new(cache!, principal) : null;
        return SaslCredentials.Kerberos(host => new NegotiateContext($"{service}/{host}", null) { Identity = check });
    }

    /// <summary>
    /// For programs with a binding of their own, which logs in with the principal, keytab or cache that the properties
    /// name. Removes those properties. Null if they name none, or the mechanism is another.
    /// </summary>
    public static SaslCredentials? Take(Dictionary<string, string> properties, Func<IKerberos> library)
    {
        OptionReader reader = new(properties);
        if (!reader.Text("security.protocol", "").StartsWith("SASL", StringComparison.OrdinalIgnoreCase)
            || SaslProperties.Mechanism(reader) != "GSSAPI")
        {
            return null;
        }

        // First, because the program may name a krb5.conf here, which .NET's binding must read too.
        IKerberos kerberos = library();
        KerberosIdentity named = IdentityOf(reader);
        if (named is (null, null, null))
        {
            return null;
        }

        string service = ServiceOf(reader);
        properties.Remove(JaasKey);
        if (named.Keytab is not null)
        {
            properties.Remove(KeytabKey);
            properties.Remove(PrincipalKey);
        }

        return SaslCredentials.Kerberos(host =>
        {
            try
            {
                return kerberos.Initiate(named, service, host);
            }
            catch (KerberosException error) when (named.Keytab is not null && !error.IsRetriable)
            {
                // For a missing file or key, the library says only that it has found no cache.
                string owner = named.Principal ?? "a principal";
                throw new KerberosException($"{error.Message}; does {named.Keytab} have the current key of {owner}?");
            }
        });
    }

    private static KerberosIdentity IdentityOf(OptionReader reader)
    {
        KerberosIdentity jaas = KerberosJaas.IdentityOf(name => Option(reader, name));
        string? keytab = KerberosJaas.PathOf(reader.Text(KeytabKey)) ?? jaas.Keytab;
        // librdkafka uses its principal only to get a ticket with the keytab.
        string? principal = Option(reader, "principal") ?? (keytab is null ? null : reader.Text(PrincipalKey));
        return jaas with { Principal = principal is "" or "*" ? null : principal, Keytab = keytab };
    }

    private static string ServiceOf(OptionReader reader) =>
        reader.Text("sasl.kerberos.service.name") ?? Option(reader, "serviceName") ?? "kafka";

    private static string? Option(OptionReader reader, string name) =>
        SaslProperties.Option(reader.Text(JaasKey), name);

    private static string? PathInVariable(string name) => KerberosJaas.PathOf(Environment.GetEnvironmentVariable(name));
}
