namespace Barnabas.Broker;

/// <summary>The current settings of share groups. From any thread.</summary>
internal sealed class ShareDeliveryConfigs(ClusterView cluster, LiveConfigs configs, GroupSupport support)
{
    private readonly GroupConfigCache<ShareDeliveryConfig> _withDeadLetters =
        new(cluster, configs, static (own, broker) => ShareDeliveryConfig.From(own, broker, allowsDeadLetters: true));

    private readonly GroupConfigCache<ShareDeliveryConfig> _without =
        new(cluster, configs, static (own, broker) => ShareDeliveryConfig.From(own, broker, allowsDeadLetters: false));

    public ShareDeliveryConfig Of(string groupId) => (support.HasDeadLetters ? _withDeadLetters : _without).Of(groupId);
}
