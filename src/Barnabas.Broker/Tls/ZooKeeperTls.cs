using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>TLS towards ZooKeeper for tools, which have no node. Changes of the files are not taken over.</summary>
public static class ZooKeeperTls
{
    /// <summary>Null unless <c>zookeeper.ssl.client.enable</c> is true. Blocks on the disk.</summary>
    /// <param name="properties">The <c>zookeeper.ssl.*</c> keys; others are ignored.</param>
    /// <exception cref="TlsException">The settings or the files cannot be used.</exception>
    public static ITlsConnector? Open(IReadOnlyDictionary<string, string> properties, NodeSeams seams)
    {
        if (!bool.TryParse(properties.GetValueOrDefault(ZooKeeperTlsKeys.Enable.Name, "false"), out bool isOn))
        {
            throw new TlsException($"{ZooKeeperTlsKeys.Enable.Name} must be true or false");
        }

        return isOn
            ? (seams.Tls ?? throw new TlsException("this platform has no TLS")).Open(
                new TlsEndpointOptions("tls-to-ZooKeeper"),
                new TlsFiles(TlsValues.OfZooKeeper(properties), seams.Disk).Parse() with { IsServer = false })
            : null;
    }
}
