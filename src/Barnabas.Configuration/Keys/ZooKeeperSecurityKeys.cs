using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Access control towards the ZooKeeper ensemble.</summary>
public static class ZooKeeperSecurityKeys
{
    /// <summary>The keys that are known and checked, and have no effect.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("zookeeper.set.acl", Bool, "false", High, Fixed, "Whether only brokers may change the znodes they create."),
    ];
}
