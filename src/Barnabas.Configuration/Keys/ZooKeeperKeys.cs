using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>
/// The keys that Kafka 3.9 has and Kafka 4 has dropped. They count on a broker in ZooKeeper mode and on a controller
/// that migrates; other nodes ignore them.
/// </summary>
public static class ZooKeeperKeys
{
    public static readonly ConfigKey<string?> Connect =
        Key<string?>("zookeeper.connect", Text, null, High, Fixed,
            "The servers of the ensemble, as host:port,host:port with an optional /chroot at the end. A node " +
            "with this key and without process.roles is a broker in ZooKeeper mode.");

    public static readonly ConfigKey<int> SessionTimeoutMs =
        Key<int>("zookeeper.session.timeout.ms", Int, "18000", High, Fixed,
            "After this time without contact the ensemble drops the broker's registration.",
            AtLeast(1));

    public static readonly ConfigKey<int?> ConnectionTimeoutMs =
        Key<int?>("zookeeper.connection.timeout.ms", Int, null, High, Fixed,
            "How long a node waits for a connection to the ensemble before its start, or a request, fails. " +
            "If not set, the session timeout.");

    public static readonly ConfigKey<string> InterBrokerProtocolVersion =
        Key<string>("inter.broker.protocol.version", Text, "3.9-IV0", Medium, Fixed,
            "The release whose requests all brokers of the cluster understand, from 3.3 to 3.9.");

    public static readonly ConfigKey<string?> ControlPlaneListenerName =
        Key<string?>("control.plane.listener.name", Text, null, High, Fixed,
            "The listener for requests between the controller and brokers. If not set, they use the listener " +
            "for replication.");

    public static readonly ConfigKey<bool> BrokerIdGenerationEnable =
        Key<bool>("broker.id.generation.enable", Bool, "true", Medium, Fixed,
            "Whether a broker with neither broker.id nor an id in its log directories gets one from ZooKeeper.");

    public static readonly ConfigKey<int> ReservedBrokerMaxId =
        Key<int>("reserved.broker.max.id", Int, "1000", Medium, Fixed,
            "The highest id that broker.id may have while ids are generated. Generated ids are higher.",
            AtLeast(0));

    public static readonly ConfigKey<bool> SetAcl =
        Key<bool>("zookeeper.set.acl", Bool, "false", High, Fixed,
            "Whether only this node's identity may change the znodes that it creates, or read those with secrets.");

    public static readonly ConfigKey<bool> MigrationEnable =
        Key<bool>("zookeeper.metadata.migration.enable", Bool, "false", High, Fixed,
            "Makes a broker in ZooKeeper mode, or a controller, take part in the migration to KRaft.");

    public static readonly ConfigKey<string?> PasswordEncoderSecret =
        Key<string?>("password.encoder.secret", Secret, null, Medium, Fixed,
            "Encrypts the passwords in this broker's dynamic configuration before they are stored in ZooKeeper.");

    public static readonly ConfigKey<string?> PasswordEncoderOldSecret =
        Key<string?>("password.encoder.old.secret", Secret, null, Medium, Fixed,
            "The previous password.encoder.secret, for passwords that were stored before it was changed.");

    public static readonly ConfigKey<string?> PasswordEncoderKeyFactoryAlgorithm =
        Key<string?>("password.encoder.keyfactory.algorithm", Text, null, Low, Fixed,
            "How the key is derived from the secret. If not set, PBKDF2WithHmacSHA512.");

    public static readonly ConfigKey<string> PasswordEncoderCipherAlgorithm =
        Key<string>("password.encoder.cipher.algorithm", Text, "AES/CBC/PKCS5Padding", Low, Fixed,
            "The cipher for stored passwords.");

    public static readonly ConfigKey<int> PasswordEncoderKeyLength =
        Key<int>("password.encoder.key.length", Int, "128", Low, Fixed,
            "The bits of the key for stored passwords.",
            AtLeast(8));

    public static readonly ConfigKey<int> PasswordEncoderIterations =
        Key<int>("password.encoder.iterations", Int, "4096", Low, Fixed,
            "The rounds with which the key for stored passwords is derived.",
            AtLeast(1024));

    public static readonly ConfigKey<long> TimestampDifferenceMaxMs =
        Key<long>("log.message.timestamp.difference.max.ms", Long, "9223372036854775807", Medium, Fixed,
            "The value of log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms where " +
            "they are not set.",
            AtLeast(0));

    public static readonly ConfigKey<string?> DelegationTokenMasterKey =
        Key<string?>("delegation.token.master.key", Secret, null, Medium, Fixed,
            "The former name of delegation.token.secret.key.");

    /// <summary>The keys that this version acts on.</summary>
    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        Connect,
        SetAcl,
        SessionTimeoutMs,
        ConnectionTimeoutMs,
        InterBrokerProtocolVersion,
        ControlPlaneListenerName,
        BrokerIdGenerationEnable,
        ReservedBrokerMaxId,
        MigrationEnable,
        PasswordEncoderSecret,
        PasswordEncoderOldSecret,
        PasswordEncoderKeyFactoryAlgorithm,
        PasswordEncoderCipherAlgorithm,
        PasswordEncoderKeyLength,
        PasswordEncoderIterations,
        TimestampDifferenceMaxMs,
        DelegationTokenMasterKey,
    ];

    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("alter.config.policy.kraft.compatibility.enable", Bool, "false", Low, Fixed,
            "What a Java plug-in sees of a change of configuration."),
        Row("auto.include.jmx.reporter", Bool, "true", Low, Fixed, "Whether metrics are served by JMX."),
        Row("controlled.shutdown.max.retries", Int, "3", Medium, Fixed,
            "How often a stopping broker asks the controller to move its leaderships."),
        Row("controlled.shutdown.retry.backoff.ms", Long, "5000", Medium, Fixed, "The pause between these requests."),
        Row("eligible.leader.replicas.enable", Bool, "false", High, Fixed, "A preview of KIP-966 in Kafka 3.9."),
        Row("group.coordinator.new.enable", Bool, "false", Medium, Fixed, "A preview of KIP-848 in Kafka 3.9."),
        Row("group.share.enable", Bool, "false", Medium, Fixed, "A preview of KIP-932 in Kafka 3.9."),
        Row("group.share.max.groups", Short, "10", Medium, Fixed, "A limit of that preview."),
        Row("leader.imbalance.per.broker.percentage", Int, "10", High, Fixed,
            "How many of its preferred leaderships a broker may lack before it gets them back."),
        Row("log.message.downconversion.enable", Bool, "true", Low, Fixed,
            "Whether records are converted for consumers older than Kafka 0.11, which are not served."),
        Row("log.message.format.version", Text, "3.0-IV1", Medium, Fixed,
            "The format of new records. It is always the current one, as in Kafka since 3.0."),
        Row("metadata.log.segment.min.bytes", Int, "8388608", High, Fixed, "For Kafka's own tests."),
        Row("offsets.commit.required.acks", Short, "-1", High, Fixed,
            "How many replicas must have a committed offset. It is always all that are in sync."),
        Row("zookeeper.clientCnxnSocket", Text, null, Medium, Fixed, "The Java class of ZooKeeper's connections."),
        Row("zookeeper.max.in.flight.requests", Int, "10", High, Fixed,
            "How many requests to ZooKeeper may be unanswered. Barnabas has a fixed limit.",
            AtLeast(1)),
        Row("zookeeper.metadata.migration.min.batch.size", Int, "200", Medium, Fixed,
            "How many records the migration copies at a time.",
            AtLeast(1)),
    ];
}
