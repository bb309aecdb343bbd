using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Java plug-ins for security.</summary>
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
    ];
}
