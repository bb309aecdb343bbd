using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>TLS and access control towards the ZooKeeper ensemble.</summary>
public static class ZooKeeperSecurityKeys
{
    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("zookeeper.set.acl", Bool, "false", High, Fixed, "Whether only brokers may change the znodes they create."),
        Row("zookeeper.ssl.client.enable", Bool, "false", Medium, Fixed, "Whether connections to ZooKeeper use TLS."),
        Row("zookeeper.ssl.cipher.suites", Names, null, Low, Fixed, "The cipher suites of these connections."),
        Row("zookeeper.ssl.crl.enable", Bool, "false", Low, Fixed, "Whether revocation lists are checked."),
        Row("zookeeper.ssl.ocsp.enable", Bool, "false", Low, Fixed, "Whether revocation is checked by OCSP."),
        Row("zookeeper.ssl.enabled.protocols", Names, null, Low, Fixed, "The versions of TLS towards ZooKeeper."),
        Row("zookeeper.ssl.protocol", Text, "TLSv1.2", Low, Fixed, "The version of TLS if no others are enabled."),
        Row("zookeeper.ssl.endpoint.identification.algorithm", Text, "HTTPS", Low, Fixed,
            "Empty turns off the check of a ZooKeeper server's host name."),
        Row("zookeeper.ssl.keystore.location", Text, null, Medium, Fixed, "This node's certificate for ZooKeeper."),
        Row("zookeeper.ssl.keystore.password", Secret, null, Medium, Fixed, "The password of that key store."),
        Row("zookeeper.ssl.keystore.type", Text, null, Medium, Fixed, "The format of that key store."),
        Row("zookeeper.ssl.truststore.location", Text, null, Medium, Fixed,
            "The authorities that sign the certificates of ZooKeeper's servers."),
        Row("zookeeper.ssl.truststore.password", Secret, null, Medium, Fixed, "The password of that trust store."),
        Row("zookeeper.ssl.truststore.type", Text, null, Medium, Fixed, "The format of that trust store."),
    ];
}
