using Barnabas.Configuration;
using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Applies the dynamic configuration of this broker to what it concerns, except for topics. Only from the mailbox that
/// applies metadata.
/// </summary>
internal sealed class ConfigApplier(BrokerParts parts, IBrokerEvents events)
{
    /// <summary>Applies the limits of connections.</summary>
    public Action<ConfigValues>? ConnectionsChanged { get; set; }

    /// <summary>Other log directories than before take no new replicas.</summary>
    public Action? CordonChanged { get; set; }

    public void Apply(MetadataImage image)
    {
        foreach (string problem in parts.Configs.Apply(image))
        {
            events.ConfigRefused(problem);
        }

        ConfigValues values = parts.Configs.Broker.Values;
        ConnectionsChanged?.Invoke(values);
        parts.Cleaner.Configure(CleanerConfigs.From(CleanerSettings.From(values)));
        parts.Fetchers.Spread(ReplicationSettings.From(values).FetchersPerBroker);
        parts.LogServices.ProducerIdExpirationMs = LogKeys.ProducerIdExpirationMs.In(values);
        ReplicationQuotaSettings quotas = ReplicationQuotaSettings.From(values);
        parts.ReplicationQuotas.Leader.BytesPerSecond = quotas.LeaderRate;
        parts.ReplicationQuotas.Follower.BytesPerSecond = quotas.FollowerRate;
        parts.ReplicationQuotas.BetweenDirectories.BytesPerSecond = quotas.AlterLogDirsRate;
        Cordon(NodeKeys.CordonedLogDirs.In(values));
    }

    private void Cordon(IReadOnlyList<string> cordoned)
    {
        bool hasChanged = false;
        foreach (LogDirectory directory in parts.Directories.All)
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
