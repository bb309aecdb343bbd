using Barnabas.Configuration;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Applies the dynamic configuration of this broker to what it concerns, except for topics. Only from the mailbox that
/// applies metadata.
/// </summary>
internal sealed class ConfigApplier(
    LiveConfigs configs,
    LogCleaner cleaner,
    ReplicaFetchers fetchers,
    LogServices logServices,
    ReplicationQuotas replicationQuotas,
    LogDirectories directories,
    IBrokerEvents events)
{
    /// <summary>For one image.</summary>
    private const int WarningsMax = 100;

    /// <summary>Applies the limits of connections.</summary>
    public Action<BrokerConfigs>? ConnectionsChanged { get; set; }

    /// <summary>Other log directories than before take no new replicas.</summary>
    public Action? CordonChanged { get; set; }

    public void Apply(MetadataImage image)
    {
        BrokerConfigs before = configs.Broker;
        foreach (string problem in configs.Apply(image))
        {
            events.ConfigRefused(problem);
        }

        if (configs.Broker != before)
        {
            ReportIneffective(before, configs.Broker);
        }

        ConfigValues values = configs.Broker.Values;
        ConnectionsChanged?.Invoke(configs.Broker);
        cleaner.Configure(CleanerConfigs.From(CleanerSettings.From(values)));
        fetchers.Spread(ReplicationSettings.From(values).FetchersPerBroker);
        logServices.ProducerIdExpirationMs = LogKeys.ProducerIdExpirationMs.In(values);
        ReplicationQuotaSettings quotas = ReplicationQuotaSettings.From(values);
        replicationQuotas.Leader.BytesPerSecond = quotas.LeaderRate;
        replicationQuotas.Follower.BytesPerSecond = quotas.FollowerRate;
        replicationQuotas.BetweenDirectories.BytesPerSecond = quotas.AlterLogDirsRate;
        Cordon(NodeKeys.CordonedLogDirs.In(values));
    }

    /// <summary>See <see cref="LogServices.IsRetentionPaused"/>.</summary>
    public void SetRetentionPaused(bool isPaused)
    {
        logServices.IsRetentionPaused = isPaused;
        if (!isPaused)
        {
            fetchers.OnRetentionResumed();
        }
    }

    /// <summary>Warns about the values in these configurations that cannot be parsed.</summary>
    public void ReportInvalid(MetadataImage image, IEnumerable<ConfigResource> resources)
    {
        foreach (string problem in resources
            .SelectMany(resource => InvalidValues.Of(resource, image.ConfigsOf(resource), configs.Node.NodeId))
            .Take(WarningsMax))
        {
            events.ClusterImpaired(problem);
        }
    }

    private void ReportIneffective(BrokerConfigs before, BrokerConfigs now)
    {
        IEnumerable<KeyValuePair<string, string>> added =
            now.DynamicDefaults.Except(before.DynamicDefaults).Concat(now.DynamicOwn.Except(before.DynamicOwn));
        foreach (string problem in IneffectiveValues.Of(added, configs.Node).Take(WarningsMax))
        {
            events.ClusterImpaired(problem);
        }

        if (ListenerConflicts.WarningOf(configs.Node, now.DynamicOwn) is { } warning
            && warning != ListenerConflicts.WarningOf(configs.Node, before.DynamicOwn))
        {
            events.ClusterImpaired(warning);
        }

        if (ListenerConflicts.IgnoredAddresses(configs.Node, now.DynamicOwn) is { } ignored
            && ignored != ListenerConflicts.IgnoredAddresses(configs.Node, before.DynamicOwn))
        {
            events.ClusterImpaired(ignored);
        }
    }

    private void Cordon(IReadOnlyList<string> cordoned)
    {
        bool hasChanged = false;
        foreach (LogDirectory directory in directories.All)
        {
            bool isCordoned = cordoned.Any(path => path == "*" || Path.GetFullPath(path) == directory.Path);
            hasChanged |= isCordoned != directory.IsCordoned;
            directory.IsCordoned = isCordoned;
        }

        if (hasChanged)
        {
            CordonChanged?.Invoke();
        }
    }
}
