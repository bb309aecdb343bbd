using System.Net;

using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Security;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Runs the steps of a start that need no other node, and collects their refusals. The steps write to a
/// <see cref="DryRunDisk"/>, and nothing listens, so a port that is used twice is its only own check. Blocks.
/// </summary>
internal static class StartCheck
{
    private const int StorageAttemptsMax = 4;

    /// <param name="opening">The first steps of the start.</param>
    /// <param name="bind">Throws <see cref="NetworkException"/> if no listener can have this address.</param>
    public static List<string> OfSettings(NodeServices node, IEnumerable<Action> opening, Action<IPEndPoint> bind)
    {
        NodeConfiguration configuration = node.Configuration;
        List<Action> steps =
        [
            .. opening,
            () => RequireStores(node),
            () => ConnectionQuotas.LimitsFrom(configuration.Network),
            .. configuration.Listeners.Select(listener =>
                (Action)(() => bind(new IPEndPoint(NodeListeners.AddressOf(listener), listener.Port)))),
            .. configuration.Listeners.Select(listener => (Action)(() => RequireOwnPort(listener, configuration))),
        ];
        if (node.UsesZooKeeper)
        {
            steps.Add(() =>
                (node.ZooKeeper ?? throw new FormatException(ZooKeeperExtension.Missing)).CheckSettings(node));
        }

        return [.. steps.Select(RefusalOf).OfType<string>().Distinct()];
    }

    /// <summary>
    /// A node that is running changes its files while they are read, so a refusal counts when it is repeated.
    /// </summary>
    public static List<string> OfStorage(NodeServices node)
    {
        List<string> last = [];
        for (int attempt = 0; attempt < StorageAttemptsMax; attempt++)
        {
            using DryRunDisk disk = new(node.Seams.Disk);
            List<string> found = OpenStorage(node with { Seams = node.Seams with { Disk = disk } });
            if (found.Count == 0 || found.SequenceEqual(last))
            {
                return found;
            }

            last = found;
        }

        return [$"The files changed while they were checked, so repeat this. The last result: {last[0]}"];
    }

    /// <summary>A dynamic store can replace one of the file that cannot be used.</summary>
    private static void RequireStores(NodeServices node)
    {
        try
        {
            node.Tls.CheckStaticStores();
        }
        catch (TlsException)
        {
            if (ReadConfigs(node) is not { } stored)
            {
                throw;
            }

            node.Tls.Follow(stored);
            node.Tls.OnLoaded();
        }
    }

    /// <summary>The metrics listener is opened first, and would take the port.</summary>
    private static void RequireOwnPort(ListenerEndpoint listener, NodeConfiguration configuration)
    {
        if (configuration.MetricsListener is not { Port: > 0 } metrics || metrics.Port != listener.Port)
        {
            return;
        }

        IPAddress[] both =
            [NodeListeners.AddressOf(listener), NodeListeners.AddressOf(listener with { Host = metrics.Host })];
        if (both[0].Equals(both[1]) || both.Contains(IPAddress.Any) || both.Contains(IPAddress.IPv6Any))
        {
            throw new NetworkException(
                $"cannot listen on {listener}: {BarnabasKeys.MetricsListener.Name} has its port");
        }
    }

    private static string? RefusalOf(Action step)
    {
        try
        {
            step();
            return null;
        }
        catch (Exception refusal) when (refusal is TlsException or SaslException or NetworkException or FormatException)
        {
            return refusal.Message;
        }
    }

    private static List<string> OpenStorage(NodeServices node)
    {
        List<string> found = [];
        try
        {
            NodeStorage? storage =
                node.Configuration.IsZooKeeperMode ? NodeStorage.OpenIfKnown(node).Storage : NodeStorage.Open(node);
            found.AddRange(
                storage?.Directories.Unusable.Select(static entry => $"{entry.Key} would be offline: {entry.Value}")
                    ?? []);
            if (storage?.Metadata is not null)
            {
                found.AddRange(ConflictsOfMetadata(node, storage).OfType<string>()
                    .Select(static conflict => $"According to the metadata on this node's disk: {conflict}"));
            }
        }
        catch (Exception failure) when (failure is not ProcessEndException)
        {
            // Any failure to load the metadata stops a node.
            found.Add(failure.Message);
        }

        return found;
    }

    private static string?[] ConflictsOfMetadata(NodeServices node, NodeStorage storage)
    {
        NodeConfiguration configuration = node.Configuration;
        MetadataImage image = ReadImage(node, storage);
        BrokerConfigs configs = ConfigsOf(configuration, image);
        IReadOnlyDictionary<string, string> stored = configs.DynamicOwn;
        return
        [
            image.Version is not null && configuration.Roles.HasFlag(ProcessRoles.Controller)
                ? MigrationRules.Conflict(image, ControllerServer.Migrates(configuration))
                : null,
            ListenerConflicts.Find(configuration, stored),
            ListenerConflicts.UnopenedListeners(configuration, stored),
            .. configuration.TlsLinks.Select(link => ProblemOfTrust(TlsValues.Of(link, configs), node.Seams.Disk)),
        ];
    }

    /// <summary>A node starts with skipped authorities or an unusable dynamic store, but refuses clients.</summary>
    private static string? ProblemOfTrust(TlsValues values, IDisk disk)
    {
        try
        {
            TlsFiles files = new(values, disk);
            _ = files.Parse();
            return files.TrustProblem is { } problem ? $"TLS of {values.Link}: {problem}" : null;
        }
        catch (TlsException failure)
        {
            return values.DecidesClientsDynamically
                ? $"The {values.Link} would trust no certificate: {failure.Message}"
                : null;
        }
    }

    /// <summary>Null if the node has no metadata on its disk, or cannot read them.</summary>
    private static BrokerConfigs? ReadConfigs(NodeServices node)
    {
        using DryRunDisk disk = new(node.Seams.Disk);
        NodeServices dry = node with { Seams = node.Seams with { Disk = disk } };
        try
        {
            return !node.Configuration.IsZooKeeperMode && NodeStorage.Open(dry) is { Metadata: not null } storage
                ? ConfigsOf(node.Configuration, ReadImage(dry, storage))
                : null;
        }
        catch (Exception failure) when (failure is not ProcessEndException)
        {
            // The check of the storage reports it.
            return null;
        }
    }

    private static MetadataImage ReadImage(NodeServices node, NodeStorage storage)
    {
        LoadedMetadata loaded = LoadedMetadata.Load(
            QuorumSetup.From(node, storage.Directories.ClusterId),
            node.Seams.Disk,
            storage.Metadata!,
            [.. storage.All],
            node.Seams.Time.UnixMilliseconds);
        return loaded.Commits.Preview(loaded.Log.EndOffset);
    }

    private static BrokerConfigs ConfigsOf(NodeConfiguration configuration, MetadataImage image)
    {
        LiveConfigs configs = new(configuration);
        configs.Apply(image);
        return configs.Broker;
    }
}
