using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Topics that are partly in remote storage (KIP-405). On a broker without a store their replicas stay offline, with
/// their files unchanged: as a leader, it would announce its first local offset as the start of the log, and the next
/// leader would delete the remote segments below it.
/// </summary>
internal static class TieredTopics
{
    public const string Key = "remote.storage.enable";

    public const string OfflineReason =
        $"Its topic has {Key}=true, and there is no remote storage here. The files are kept unchanged. Set "
        + "remote.log.storage.system.enable=true and the store of the other brokers, or move the replica.";

    public const string InZooKeeperMode =
        $"{Key}=true, but there is no remote storage in ZooKeeper mode. Open logs go on; after a restart its replicas "
        + "are offline. If no records are in remote storage, set it to false, with remote.log.delete.on.disable=true";

    public static bool Contains(MetadataImage image, string topic) =>
        image.ConfigsOf(ConfigResource.Topic(topic)).TryGetValue(Key, out string? value) && IsOn(value);

    /// <summary>Apache Kafka stores the value as it was given.</summary>
    public static bool IsOn(string? value) => string.Equals(value?.Trim(), "true", StringComparison.OrdinalIgnoreCase);

    /// <summary>Stops retention and compaction of a log that was open when its topic became tiered.</summary>
    public static void Freeze(PartitionLog log) => log.Configure(WithoutCleanup(log.Config));

    /// <summary>A configuration without remote storage, for a log that must still read it and delete nothing.</summary>
    public static LogConfig KeepRemote(LogConfig wanted, LogConfig current) => current.Tiering is { } tiering
        ? WithoutCleanup(wanted) with { Tiering = tiering with { IsCopyDisabled = true } }
        : wanted;

    private static LogConfig WithoutCleanup(LogConfig config) =>
        config with { CleanupDelete = false, Append = config.Append with { IsCompacted = false } };
}
