using System.Net;
using System.Text;

using Barnabas.Configuration;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The ZooKeeper session of the running process, in its log directories. After a kill the next process closes that
/// session, and need not wait for it to expire. Blocks.
/// </summary>
/// <remarks>
/// Text: the key of the session, and in a second line the advertised listeners. They distinguish a restart from a copy
/// of the directories on another machine, whose original may still be running. Apache Kafka ignores the file.
/// </remarks>
internal static class StoredSession
{
    private const string Name = ".barnabas-zookeeper-session";

    /// <summary>The directories are locked, so the process that wrote to them has ended.</summary>
    public static ZooKeeperSessionKey? Read(LogDirectories directories, NodeConfiguration configuration) =>
        Encoding.UTF8.GetString(directories.All[0].ReadFile(Name) ?? []).Split('\n') is [var text, var listeners]
        && listeners == ListenersOf(configuration)
        && ZooKeeperSessionKey.TryParse(text, out ZooKeeperSessionKey? key)
            ? key
            : null;

    public static void Write(LogDirectories directories, NodeConfiguration configuration, ZooKeeperSessionKey key) =>
        directories.All[0].WriteFile(Name, Encoding.UTF8.GetBytes($"{key.Format()}\n{ListenersOf(configuration)}"));

    private static string ListenersOf(NodeConfiguration configuration) => string.Join(
        ',',
        configuration.AdvertisedListeners
            .Select(static endpoint => $"{endpoint.Host ?? Dns.GetHostName()}:{endpoint.Port}"));
}
