using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>TLS towards the ZooKeeper ensemble.</summary>
public static class ZooKeeperTlsKeys
{
    public static readonly ConfigKey<bool> Enable =
        Key<bool>("zookeeper.ssl.client.enable", Bool, "false", Medium, Fixed,
            "Whether connections to ZooKeeper use TLS.");

    public static readonly ConfigKey<IReadOnlyList<string>?> CipherSuites =
        Key<IReadOnlyList<string>?>("zookeeper.ssl.cipher.suites", Names, null, Low, Fixed,
            "The allowed cipher suites, by their standard names.");

    public static readonly ConfigKey<IReadOnlyList<string>?> EnabledProtocols =
        Key<IReadOnlyList<string>?>("zookeeper.ssl.enabled.protocols", Names, null, Low, Fixed,
            "The allowed TLS versions.");

    public static readonly ConfigKey<string> Protocol =
        Key<string>("zookeeper.ssl.protocol", Text, "TLSv1.2", Low, Fixed,
            "The highest TLS version if zookeeper.ssl.enabled.protocols is not set.");

    public static readonly ConfigKey<string> EndpointIdentification =
        Key<string>("zookeeper.ssl.endpoint.identification.algorithm", Text, "HTTPS", Low, Fixed,
            "Empty turns off the check of a ZooKeeper server's host name.");

    public static readonly ConfigKey<string?> KeyStoreLocation =
        Key<string?>("zookeeper.ssl.keystore.location", Text, null, Medium, Fixed,
            "This node's key and certificate for ZooKeeper: PEM, PKCS#12 or JKS.");

    public static readonly ConfigKey<string?> KeyStorePassword =
        Key<string?>("zookeeper.ssl.keystore.password", Secret, null, Medium, Fixed,
            "The password of that key store.");

    public static readonly ConfigKey<string?> KeyStoreType =
        Key<string?>("zookeeper.ssl.keystore.type", Text, null, Medium, Fixed,
            "JKS, PKCS12 or PEM. Which of them a file is, is detected by its content.");

    public static readonly ConfigKey<string?> TrustStoreLocation =
        Key<string?>("zookeeper.ssl.truststore.location", Text, null, Medium, Fixed,
            "The authorities that sign the certificates of ZooKeeper's servers.");

    public static readonly ConfigKey<string?> TrustStorePassword =
        Key<string?>("zookeeper.ssl.truststore.password", Secret, null, Medium, Fixed,
            "The password of that trust store.");

    public static readonly ConfigKey<string?> TrustStoreType =
        Key<string?>("zookeeper.ssl.truststore.type", Text, null, Medium, Fixed,
            "JKS, PKCS12 or PEM. Which of them a file is, is detected by its content.");

    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        Enable,
        CipherSuites,
        EnabledProtocols,
        Protocol,
        EndpointIdentification,
        KeyStoreLocation,
        KeyStorePassword,
        KeyStoreType,
        TrustStoreLocation,
        TrustStorePassword,
        TrustStoreType,
    ];

    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("zookeeper.ssl.crl.enable", Bool, "false", Low, Fixed, "Revocation is not checked, so true is refused."),
        Row("zookeeper.ssl.ocsp.enable", Bool, "false", Low, Fixed, "Revocation is not checked, so true is refused."),
    ];
}
