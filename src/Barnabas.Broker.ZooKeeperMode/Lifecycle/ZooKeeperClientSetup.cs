using Barnabas.Configuration;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The options of a node's ZooKeeper client.</summary>
internal static class ZooKeeperClientSetup
{
    /// <summary>Blocks. Throws <see cref="FormatException"/> if a setting is wrong.</summary>
    public static ZooKeeperOptions From(NodeServices node)
    {
        ZooKeeperSettings settings = node.Configuration.ZooKeeper!;
        ConfigValues values = node.Configuration.Values;
        ZooKeeperSecurity security = new(node.Java, node.Seams)
        {
            Tls = node.Tls.ZooKeeper,
            FileKeys = values.SetKeys.Where(key => values[key] is not (null or "")).Select(static key => key.Name),
            HasCertificate = !string.IsNullOrEmpty(ZooKeeperTlsKeys.KeyStoreLocation.In(values)),
            SetsAcl = ZooKeeperKeys.SetAcl.In(values),
        };
        return security.Apply(new ZooKeeperOptions(ZooKeeperAddress.Parse(settings.Connect))
        {
            SessionTimeout = settings.SessionTimeout,
            ConnectionTimeout = settings.ConnectionTimeout,
            LookUp = node.Peers.Options.LookUp,
        });
    }
}
