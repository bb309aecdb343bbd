using Barnabas.Configuration;

namespace Barnabas.ZooKeeper;

/// <summary>Compares the values in the file of a broker in ZooKeeper mode with those that apply afterwards.</summary>
public static class ConfigDifferences
{
    /// <summary>The keys, or their beginnings, for which the value of the controllers counts in KRaft mode.</summary>
    private static readonly string[] OfControllers =
    [
        "num.partitions", "default.replication.factor", "min.insync.replicas", "unclean.leader.election.",
        "delete.topic.enable", "auto.leader.rebalance.enable", "leader.imbalance.", "log.cleanup.policy",
        "authorizer.class.name", "super.users", "allow.everyone.if.no.acl.found", "barnabas.authorizer.",
        "delegation.token.", "controller.quota.", "barnabas.death.detection.enable", "zookeeper.set.acl",
    ];

    private static readonly string[] PlugIns =
        ["alter.config.policy.class.name", "create.topic.policy.class.name", "authorizer.class.name"];

    /// <summary>The Java plug-ins of a broker of Apache Kafka that the controllers would have to run.</summary>
    public static IEnumerable<Finding> LostPlugIns(IReadOnlyDictionary<string, string> properties) =>
        from key in PlugIns
        let value = properties.GetValueOrDefault(key, "")
        where value is not ("" or AuthorizerKeys.AclAuthorizer or AuthorizerKeys.StandardAuthorizer)
        select new Finding(
            key,
            value.Contains("${", StringComparison.Ordinal)
                ? "its variable was not resolved, and may name a Java plug-in; check a copy of the file with the value"
                : "from dual write on, the controllers decide on changes, and those of Barnabas load no Java plug-ins; "
                    + "replace it with ACLs first");

    /// <summary>A finding if the broker could not join a migration with its protocol version.</summary>
    public static IEnumerable<Finding> OldProtocol(IReadOnlyDictionary<string, string> properties)
    {
        string key = ZooKeeperKeys.InterBrokerProtocolVersion.Name;
        return properties.TryGetValue(key, out string? version) && ProtocolVersions.IsTooOldForMigration(version)
            ? [new Finding(key, "a migration needs 3.6 to 3.9; raise it on all brokers in a rolling restart")]
            : [];
    }

    /// <param name="file">The file of <paramref name="broker"/>, without the defaults of ZooKeeper mode.</param>
    public static IEnumerable<Finding> Of(NodeConfiguration broker, PropertiesFile file)
    {
        foreach (ConfigKey key in ConfigTables.Broker.Keys.Append(ZooKeeperKeys.SetAcl))
        {
            object? value = broker.Values[key];
            bool isDefault = key.IsSensitive ? value is null : key.Print(value) == key.Print(key.Default);
            if (isDefault || !broker.Written.ContainsKey(key.Name))
            {
                continue;
            }

            string now = key.IsSensitive ? "set" : $"'{key.Print(value)}'";
            string later = key.Default is null ? "not set" : $"'{key.Print(key.Default)}'";
            if (!file.Entries.ContainsKey(key.Name))
            {
                yield return new(key.Name, $"it is {now} now, and {later} in KRaft mode; set it on the brokers");
            }

            if (OfControllers.Any(name => key.Name.StartsWith(name, StringComparison.Ordinal)))
            {
                yield return new(key.Name, $"it is {now} now, and {later} on the controllers unless you set it there");
            }
        }
    }
}
