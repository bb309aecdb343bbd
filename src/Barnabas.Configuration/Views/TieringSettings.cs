using System.Globalization;

namespace Barnabas.Configuration;

/// <summary>The remote store of a broker, and the settings of <c>__remote_log_metadata</c>.</summary>
/// <param name="StoreOptions">The keys of the store, without their prefix. They may contain secrets.</param>
public sealed record TieringSettings(
    string StoreClass,
    IReadOnlyDictionary<string, string> StoreOptions,
    int TopicPartitionCount,
    short TopicReplicationFactor,
    int TopicInSyncReplicasMin,
    long TopicRetentionMs)
{
    private static readonly TopicOption Partitions = new("num.partitions", 1, 100_000);
    private static readonly TopicOption Replicas = new("replication.factor", 1, short.MaxValue);
    private static readonly TopicOption InSync = new("min.isr", 1, short.MaxValue);
    private static readonly TopicOption Retention = new("retention.ms", -1, long.MaxValue);

    /// <summary>Null without remote storage, and on a node that is only a controller.</summary>
    public static TieringSettings? From(NodeConfiguration node)
    {
        if (!TieringKeys.Enable.In(node.Values) || !node.Roles.HasFlag(ProcessRoles.Broker))
        {
            return null;
        }

        long replicas = Read(Replicas) ?? Math.Min(3, (int)node.Groups.OffsetsTopicReplicationFactor);
        return new(
            TieringKeys.StorageClassName.In(node.Values)!,
            StoreOptionsOf(node),
            (int)(Read(Partitions) ?? 50),
            (short)replicas,
            (int)(Read(InSync) ?? Math.Min(2, replicas)),
            Read(Retention) ?? -1);

        long? Read(TopicOption option) => option.Parse(node.Written.GetValueOrDefault(option.NameIn(node.Values)));
    }

    public static IReadOnlyDictionary<string, string> StoreOptionsOf(NodeConfiguration node)
    {
        string prefix = TieringKeys.StoragePrefix.In(node.Values);
        return node.Written.Where(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
            .ToDictionary(entry => entry.Key[prefix.Length..], static entry => entry.Value.Trim());
    }

    internal static void Check(NodeSource source, ConfigValues values)
    {
        IReadOnlyList<string> roles = NodeKeys.ProcessRoles.In(values);
        string enabled = $"{TieringKeys.Enable.Name}=true";
        if (roles.Count == 0)
        {
            source.Refuse(TieringKeys.Enable, $"{enabled}: there is no remote storage in ZooKeeper mode");
        }
        else if (roles.Contains("broker") && TieringKeys.StorageClassName.In(values) is null)
        {
            source.Refuse(
                TieringKeys.Enable,
                $"{enabled}: there is no remote storage without {TieringKeys.StorageClassName.Name}");
        }

        foreach (TopicOption option in (TopicOption[])[Partitions, Replicas, InSync, Retention])
        {
            string name = option.NameIn(values);
            if (source.Entries.TryGetValue(name, out PropertyEntry entry) && option.Parse(entry.Value) is null)
            {
                source.Refuse(name, $"{name} must be a number from {option.Least} to {option.Most}");
            }
        }
    }

    private sealed record TopicOption(string Suffix, long Least, long Most)
    {
        public string NameIn(ConfigValues values) =>
            $"{TieringKeys.MetadataPrefix.In(values)}remote.log.metadata.topic.{Suffix}";

        public long? Parse(string? text) =>
            long.TryParse(text, CultureInfo.InvariantCulture, out long number) && number >= Least && number <= Most
                ? number
                : null;
    }
}
