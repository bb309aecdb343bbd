using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>The views of the metadata that the handlers of both broker and controller read.</summary>
internal sealed class SharedState
{
    public SharedState(NodeServices node, string clusterId)
    {
        Cluster = node.Configuration.IsZooKeeperMode
            ? new ClusterView(clusterId, node.Self, []) { ControllerBroker = BrokerId.None }
            : new ClusterView(clusterId, node.Self, [.. Feature.SupportedByThisSoftware()]);
        node.Peers.ClusterId = clusterId;
        node.Sasl.Image = () => Cluster.AccessImage;
        Configs = new LiveConfigs(node.Configuration) { Follower = node.Tls };
        Quotas = new ClientQuotas(QuotaSettings.From(node.Configuration.Values));
        Authorizer = AuthorizerSettings.From(node.Configuration) is { } settings
            ? new Authorizer(settings, Cluster, node.Events, node.Seams.Time)
            : null;
    }

    public ClusterView Cluster { get; }

    public LiveConfigs Configs { get; }

    public ClientQuotas Quotas { get; }

    /// <summary>Null if none is configured.</summary>
    public Authorizer? Authorizer { get; }
}
