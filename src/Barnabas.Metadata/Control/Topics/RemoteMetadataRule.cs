namespace Barnabas.Metadata;

/// <summary>
/// Protects <c>__remote_log_metadata</c>, without which no remote segment can be found. Its partition count decides
/// where the segments of a partition are listed.
/// </summary>
internal static class RemoteMetadataRule
{
    private const string Topic = "__remote_log_metadata";

    /// <summary>Why a topic must be neither deleted nor given more partitions; null if it may.</summary>
    public static string? FindObjection(MetadataImage image, TopicImage topic) =>
        topic.Name == Topic
        && image.Topics.All.FirstOrDefault(item => ConfigChanges.IsTiered(image, item.Name)) is { } tiered
            ? $"The remote records of tiered topics such as {tiered.Name} would become unreadable. {Topic} can be "
                + "deleted or get more partitions only when no topic has remote.storage.enable=true."
            : null;
}
