namespace Barnabas.Configuration;

/// <summary>The configuration keys of Kafka 4.4 and those of Barnabas.</summary>
public static class ConfigTables
{
    public static ConfigTable Broker { get; } = new(
        "broker",
        NodeKeys.WithEffect,
        NodeKeys.WithoutEffect,
        NetworkKeys.WithEffect,
        NetworkKeys.WithoutEffect,
        QuorumKeys.WithEffect,
        QuorumKeys.WithoutEffect,
        LogKeys.WithEffect,
        LogKeys.WithoutEffect,
        CleanerKeys.WithEffect,
        ReplicationKeys.WithEffect,
        ReplicationKeys.WithoutEffect,
        GroupKeys.WithEffect,
        GroupKeys.WithoutEffect,
        ConsumerGroupKeys.WithEffect,
        ShareKeys.WithEffect,
        ShareKeys.WithoutEffect,
        ShareCoordinatorKeys.WithEffect,
        ShareCoordinatorKeys.WithoutEffect,
        StreamsKeys.WithEffect,
        StreamsKeys.WithoutEffect,
        TransactionKeys.WithEffect,
        TransactionKeys.WithoutEffect,
        QuotaKeys.WithEffect,
        QuotaKeys.WithoutEffect,
        AuthorizerKeys.WithEffect,
        SecurityKeys.WithEffect,
        SecurityKeys.WithoutEffect,
        TlsKeys.WithEffect,
        TlsKeys.WithoutEffect,
        SaslKeys.WithEffect,
        SaslKeys.WithoutEffect,
        TokenKeys.WithEffect,
        TieringKeys.WithEffect,
        TieringKeys.WithoutEffect,
        BackupKeys.WithEffect,
        BalancerKeys.WithEffect,
        ConsoleKeys.WithEffect,
        SchemaRegistryKeys.WithEffect,
        BarnabasKeys.WithEffect);

    /// <summary>Keys of Kafka 3.9 for nodes that use ZooKeeper, in addition to <see cref="Broker"/>.</summary>
    public static ConfigTable ZooKeeper { get; } = new(
        "broker",
        ZooKeeperKeys.WithEffect,
        ZooKeeperKeys.WithoutEffect,
        ZooKeeperTlsKeys.WithEffect,
        ZooKeeperTlsKeys.WithoutEffect);

    /// <summary>Keys of brokers that exist in their dynamic configuration only.</summary>
    public static ConfigTable DynamicBroker { get; } = new("broker", ReplicationQuotaKeys.All);

    public static ConfigTable Topic { get; } = new(
        "topic", TopicKeys.WithEffect, SchemaValidationKeys.WithEffect);

    public static ConfigTable ClientMetrics { get; } = new("client metrics", ClientMetricsKeys.WithEffect);

    public static ConfigTable Group { get; } = new(
        "group", ConsumerGroupKeys.OfGroups, GroupResourceKeys.WithEffect);
}
