using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>The views of the metadata that the handlers of both broker and controller read.</summary>
internal sealed class SharedState(NodeServices node, string clusterId)
{
    public ClusterView Cluster { get; } = node.Configuration.IsZooKeeperMode
        ? new(clusterId, node.Self, []) { ControllerBroker = BrokerId.None }
        : new(clusterId, node.Self, [.. Feature.SupportedByThisSoftware()]);

    public LiveConfigs Configs { get; } = new(node.Configuration);

    public ClientQuotas Quotas { get; } = new(QuotaSettings.From(node.Configuration.Values));
}
