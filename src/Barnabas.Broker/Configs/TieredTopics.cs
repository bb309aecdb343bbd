using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Topics that Apache Kafka keeps partly in remote storage (KIP-405). Their replicas stay offline here, with their
/// files unchanged: as a leader, this broker would announce its first local offset as the start of the log, and Apache
/// Kafka would delete the remote segments below it.
/// </summary>
internal static class TieredTopics
{
    public const string Key = "remote.storage.enable";

    public const string OfflineReason =
        $"Its topic has {Key}=true, and there is no remote storage here. The files are kept unchanged. Move the "
        + "replica to a broker of Apache Kafka, or turn off remote storage for the topic there.";

    public static bool Contains(MetadataImage image, string topic) =>
        image.ConfigsOf(ConfigResource.Topic(topic)).TryGetValue(Key, out string? value) && IsOn(value);

    /// <summary>Apache Kafka stores the value as it was given.</summary>
    public static bool IsOn(string? value) => string.Equals(value?.Trim(), "true", StringComparison.OrdinalIgnoreCase);

    /// <summary>Stops retention and compaction of a log that was open when its topic became tiered.</summary>
    public static void Freeze(PartitionLog log) => log.Configure(log.Config with
    {
        CleanupDelete = false,
        Append = log.Config.Append with { IsCompacted = false },
    });
}
