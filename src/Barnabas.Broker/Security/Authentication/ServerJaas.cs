using Barnabas.Configuration;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>The JAAS configuration of one listener and mechanism, for its own logins and those of clients.</summary>
internal sealed class ServerJaas
{
    private const string Section = "KafkaServer";
    private const string Package = "org.apache.kafka.common.security.";
    private const string AllowedModules = "org.apache.kafka.allowed.login.modules";
    private const string DisallowedModules = "org.apache.kafka.disallowed.login.modules";

    private static readonly (string Mechanism, string Module)[] Modules =
    [
        (SaslMechanisms.Plain, Package + "plain.PlainLoginModule"),
        (SaslMechanisms.ScramSha256, Package + "scram.ScramLoginModule"),
        (SaslMechanisms.ScramSha512, Package + "scram.ScramLoginModule"),
        (SaslMechanisms.OAuthBearer, Package + "oauthbearer.OAuthBearerLoginModule"),
        (SaslMechanisms.Gssapi, "com.sun.security.auth.module.Krb5LoginModule"),
    ];

    private ServerJaas(SaslSettings settings, IReadOnlyList<JaasEntry> entries, string source)
    {
        if (entries.Select(static entry => entry.LoginModule).Except(Modules.Select(static known => known.Module))
            .FirstOrDefault() is { } other)
        {
            throw new SaslException(
                $"{source} names the login module {other}. Java plug-ins are not loaded; understood are "
                + string.Join(", ", Modules.Select(static known => known.Module).Distinct()));
        }

        (All, Source) = (entries, source);
        Module = Modules.FirstOrDefault(known => known.Mechanism == settings.Mechanism).Module;
        Own = [.. entries.Where(entry => entry.LoginModule == Module)];
    }

    /// <summary>Where it is, or should be, for messages.</summary>
    public string Source { get; }

    /// <summary>The class name of the mechanism's login module.</summary>
    public string Module { get; }

    /// <summary>Empty if nothing is configured. A section of a file may also have those of other mechanisms.</summary>
    public IReadOnlyList<JaasEntry> All { get; }

    /// <summary>The entries with the mechanism's login module.</summary>
    public IReadOnlyList<JaasEntry> Own { get; }

    /// <summary>An option of the mechanism's login module; null if it is not set.</summary>
    public string? this[string name] =>
        Own.Select(entry => entry[name]).FirstOrDefault(static value => value is not null);

    /// <summary>The user and password of this node, as in Kafka also from the module of another mechanism.</summary>
    public (string User, string Password)? Login =>
        Own.Concat(All).FirstOrDefault(static entry => entry["username"] is not null && entry["password"] is not null)
            is { } found ? (found["username"]!, found["password"]!) : null;

    /// <summary>Looks in the property, then in the section of the listener, then in the common one.</summary>
    /// <exception cref="SaslException">It cannot be read, or names an unknown or forbidden class.</exception>
    public static ServerJaas Find(SaslSettings settings, JavaSettings java)
    {
        ServerJaas jaas = Read(settings, java);
        string list = java[AllowedModules] is null ? DisallowedModules : AllowedModules;
        string[] listed = java[list]?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        JaasEntry? forbidden =
            jaas.All.FirstOrDefault(entry => listed.Contains(entry.LoginModule) == (list == DisallowedModules));
        return forbidden is null
            ? jaas
            : throw new SaslException($"{jaas.Source} names {forbidden}, which the system property {list} forbids");
    }

    private static ServerJaas Read(SaslSettings settings, JavaSettings java)
    {
        string key = settings.FullName(SaslKeys.JaasConfig);
        string? property = settings.Jaas;
        try
        {
            if (property is not null)
            {
                return new ServerJaas(settings, [JaasParser.ParseProperty(property)], key);
            }

            foreach (string name in (string[])[$"{settings.Listener.ToLowerInvariant()}.{Section}", Section])
            {
                if (java.FindSection(name) is { } entries)
                {
                    return new ServerJaas(settings, entries, $"the section {name} of {java.JaasFile}");
                }
            }

            return new ServerJaas(
                settings, [], java.JaasFile is { } file ? $"{key} or the section {Section} of {file}" : key);
        }
        catch (JaasException error)
        {
            throw new SaslException(property is null ? error.Message : $"{key} is malformed at {error.Message}");
        }
    }
}
