using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Delegation tokens and plug-ins for security. Not in Barnabas yet.</summary>
public static class SecurityKeys
{
    /// <summary>The keys that are known and checked, and have no effect yet.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row(
            "principal.builder.class",
            Class,
            "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
            Medium,
            PerBroker,
            "A Java class that names the user behind a connection. Barnabas loads no Java plug-ins."),
        Row("security.providers", Text, null, Low, Fixed,
            "Java classes that bring cryptography. Barnabas loads no Java plug-ins."),
        Row("delegation.token.secret.key", Secret, null, Medium, Fixed,
            "The secret that signs delegation tokens."),
        Row("delegation.token.expiry.check.interval.ms", Long, "3600000", Low, Fixed,
            "How often expired tokens are deleted.",
            AtLeast(1)),
        Row("delegation.token.expiry.time.ms", Long, "86400000", Medium, Fixed,
            "How long a token is valid until it is renewed.",
            AtLeast(1)),
        Row("delegation.token.max.lifetime.ms", Long, "604800000", Medium, Fixed,
            "How long a token can be renewed.",
            AtLeast(1)),
    ];
}
