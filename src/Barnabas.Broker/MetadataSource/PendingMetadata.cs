using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// What is committed but not yet applied. The thread that applies metadata can be blocked by a hanging disk for any
/// time, and requests must not be answered from what it has left behind. From any thread.
/// </summary>
internal sealed class PendingMetadata(IMetadataSource source, BrokerId self)
{
    /// <inheritdoc cref="IMetadataSource.HasOverdueUpdates"/>
    public bool IsUnknown => source.HasOverdueUpdates;

    /// <summary>For a partition that this broker leads.</summary>
    public PendingChange ChangeOf(TopicIdPartition id) =>
        source.PendingImage is not { } pending ? (IsUnknown ? PendingChange.Unknown : PendingChange.None)
        : pending.FindPartition(id) is not { } partition ? PendingChange.Deletion
        : partition.Leader == self ? PendingChange.None
        : PendingChange.Replacement;

    public bool MayChangeConfigs() =>
        source.HasOverdueNotices || (source.PendingImage is { } pending && pending.Configs != source.Image.Configs);

    /// <summary>Tells which topics, by name, are about to be deleted. Null if nothing is pending.</summary>
    public Predicate<string>? Deletions()
    {
        MetadataImage applied = source.Image;
        return source.PendingImage is { } pending ? DeletionsBetween(applied, pending) : null;
    }

    private static Predicate<string> DeletionsBetween(MetadataImage applied, MetadataImage pending) =>
        name => applied.Topics.TryGet(name, out TopicImage? topic) && !pending.Topics.TryGet(topic.Id, out _);
}
