using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>TLS. Each <c>ssl.*</c> key can also be set for one listener: <c>listener.name.NAME.ssl.*</c>.</summary>
public static class TlsKeys
{
    public static readonly ConfigKey<bool> AllowDnChanges =
        Key<bool>("ssl.allow.dn.changes", Bool, "false", Low, Fixed,
            "Whether a running node takes over a certificate with another subject.");

    public static readonly ConfigKey<bool> AllowSanChanges =
        Key<bool>("ssl.allow.san.changes", Bool, "false", Low, Fixed,
            "Whether a running node takes over a certificate that lacks alternative names of the former one.");

    public static readonly ConfigKey<IReadOnlyList<string>> CipherSuites =
        Key<IReadOnlyList<string>>("ssl.cipher.suites", Names, "", Medium, PerBroker,
            "The allowed cipher suites, by their standard names. Empty: those with forward secrecy and AES-GCM or " +
            "ChaCha20.",
            Set(emptyAllowed: true));

    public static readonly ConfigKey<string> ClientAuth =
        Key<string>("ssl.client.auth", Text, "none", Medium, PerBroker,
            "Whether clients must send a certificate. On SASL_SSL listeners it applies only with the prefix of the " +
            "listener.",
            OneOf("required", "requested", "none"));

    public static readonly ConfigKey<IReadOnlyList<string>> EnabledProtocols =
        Key<IReadOnlyList<string>>("ssl.enabled.protocols", Names, "TLSv1.2,TLSv1.3", Medium, PerBroker,
            "The allowed TLS versions. Versions before 1.2 are never used.",
            Set(emptyAllowed: true));

    public static readonly ConfigKey<string> EndpointIdentification =
        Key<string>("ssl.endpoint.identification.algorithm", Text, "https", Low, PerBroker,
            "Empty turns off the check that another node's certificate is issued for its host name.");

    public static readonly ConfigKey<string?> KeyPassword =
        Key<string?>("ssl.key.password", Secret, null, Medium, PerBroker,
            "The password of the private key, if it is not that of the key store.");

    public static readonly ConfigKey<string?> CertificateChain =
        Key<string?>("ssl.keystore.certificate.chain", Secret, null, Medium, PerBroker,
            "The certificate and its issuers as PEM text, instead of a key store.");

    public static readonly ConfigKey<string?> PrivateKey =
        Key<string?>("ssl.keystore.key", Secret, null, Medium, PerBroker,
            "The private key as PEM text, instead of a key store.");

    public static readonly ConfigKey<string?> KeyStoreLocation =
        Key<string?>("ssl.keystore.location", Text, null, Medium, PerBroker,
            "The file with the private key and its certificates: PEM, PKCS#12 or JKS. Changes of the file are taken " +
            "over.");

    public static readonly ConfigKey<string?> KeyStorePassword =
        Key<string?>("ssl.keystore.password", Secret, null, Medium, PerBroker,
            "The password of the key store.");

    public static readonly ConfigKey<string> KeyStoreType =
        Key<string>("ssl.keystore.type", Text, "JKS", Medium, PerBroker,
            "JKS, PKCS12 or PEM. Which of them a file is, is detected by its content.");

    public static readonly ConfigKey<string> MappingRules =
        Key<string>("ssl.principal.mapping.rules", Text, "DEFAULT", Low, Fixed,
            "Rules that turn the subject of a client's certificate into the name of a user.");

    public static readonly ConfigKey<string> Protocol =
        Key<string>("ssl.protocol", Text, "TLSv1.3", Medium, PerBroker,
            "The highest TLS version if ssl.enabled.protocols is empty.");

    public static readonly ConfigKey<string?> TrustedCertificates =
        Key<string?>("ssl.truststore.certificates", Secret, null, Medium, PerBroker,
            "The trusted certificates as PEM text, instead of a trust store.");

    public static readonly ConfigKey<string?> TrustStoreLocation =
        Key<string?>("ssl.truststore.location", Text, null, Medium, PerBroker,
            "The file with the trusted certificates: PEM, PKCS#12 or JKS. Without it, the authorities of the system " +
            "are trusted. Changes of the file are taken over.");

    public static readonly ConfigKey<string?> TrustStorePassword =
        Key<string?>("ssl.truststore.password", Secret, null, Medium, PerBroker,
            "The password of the trust store.");

    public static readonly ConfigKey<string> TrustStoreType =
        Key<string>("ssl.truststore.type", Text, "JKS", Medium, PerBroker,
            "JKS, PKCS12 or PEM. Which of them a file is, is detected by its content.");

    public static readonly ConfigKey<int> HandshakeTimeoutMs =
        Key<int>("barnabas.ssl.handshake.timeout.ms", Int, "10000", Low, Fixed,
            "How long a TLS handshake may take before its connection is closed.",
            AtLeast(1));

    public static readonly ConfigKey<int> HandshakesMax =
        Key<int>("barnabas.ssl.handshakes.max", Int, "4096", Low, Fixed,
            "How many TLS handshakes may be unfinished on one listener. Another one closes the oldest.",
            AtLeast(1));

    public static readonly ConfigKey<int> ReloadIntervalMs =
        Key<int>("barnabas.ssl.reload.interval.ms", Int, "5000", Low, Fixed,
            "How often key stores and trust stores are checked for changes.",
            AtLeast(100));

    public static readonly ConfigKey<bool> MetricsEnable =
        Key<bool>("barnabas.metrics.ssl.enable", Bool, "false", Medium, Fixed,
            "Whether barnabas.metrics.listener uses HTTPS. It takes the ssl.* keys, and those with the prefix " +
            "listener.name.metrics.");

    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        AllowDnChanges,
        AllowSanChanges,
        CipherSuites,
        ClientAuth,
        EnabledProtocols,
        EndpointIdentification,
        KeyPassword,
        CertificateChain,
        PrivateKey,
        KeyStoreLocation,
        KeyStorePassword,
        KeyStoreType,
        MappingRules,
        Protocol,
        TrustedCertificates,
        TrustStoreLocation,
        TrustStorePassword,
        TrustStoreType,
        HandshakeTimeoutMs,
        HandshakesMax,
        ReloadIntervalMs,
        MetricsEnable,
    ];

    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("ssl.engine.factory.class", Class, null, Low, PerBroker,
            "A Java class that creates TLS engines. Refused, because Java plug-ins are not loaded."),
        Row("ssl.keymanager.algorithm", Text, "SunX509", Medium, PerBroker,
            "The name of Java's key manager. Those of plug-ins are refused."),
        Row("ssl.provider", Text, null, Medium, PerBroker,
            "The Java provider of TLS. Those of plug-ins are refused."),
        Row("ssl.secure.random.implementation", Text, null, Low, PerBroker,
            "The name of Java's random number generator."),
        Row("ssl.trustmanager.algorithm", Text, "PKIX", Medium, PerBroker,
            "The name of Java's trust manager. Those of plug-ins are refused."),
    ];
}
