using Barnabas.Configuration;
using Barnabas.Replication;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>Assembles tiered storage. A node without it creates none of its parts.</summary>
internal static class TieringSetup
{
    /// <summary>Checks the settings of the store, without contacting it. Returns why they are refused.</summary>
    public static string? OpenStore(NodeServices node)
    {
        try
        {
            node.RemoteStore = TieringSettings.From(node.Configuration) is { } settings
                ? SegmentStores.Open(StoreOf(settings, node.Configuration), node.Seams, node.OpenObjectStore)
                : null;
            return null;
        }
        catch (StoreException refusal)
        {
            return refusal.Message;
        }
    }

    public static TieredStorage? Make(NodeServices node, SharedState shared, IMetadataSource source, LocalTopics topics)
    {
        if (node.RemoteStore is not { } store || TieringSettings.From(node.Configuration) is not { } settings)
        {
            return null;
        }

        MonitoredStore monitored = new(store, node.Seams.Time);
        TieringContext context =
            new(monitored, settings, shared.Cluster, shared.Configs, node.Seams, node.Codecs, node.Events, node.Java);
        return new TieredStorage(context, topics, node.Peers, source);
    }

    private static StoreSettings StoreOf(TieringSettings settings, NodeConfiguration node) =>
        new(settings.StoreClass, settings.StoreOptions) { LogDirectory = Path.GetFullPath(node.MetadataLogDirectory) };
}
