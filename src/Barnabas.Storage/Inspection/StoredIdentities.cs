using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Reads whom a log directory and its folders belong to, also while a node uses them. Blocks.</summary>
/// <remarks>Throws <see cref="DiskException"/> and <see cref="CheckpointFormatException"/>.</remarks>
public sealed class StoredIdentities(IDisk disk, string path)
{
    /// <summary>Null if the directory has none.</summary>
    public MetaProperties? ReadMeta() => LogDirectories.ReadMeta(disk, path);

    /// <summary>Null if there is no such folder, or it has no id yet.</summary>
    public Uuid? ReadTopicId(TopicPartition partition)
    {
        string file = $"{path}/{PartitionDirectoryName.Of(partition)}/{PartitionMetadataFile.Name}";
        return AtomicFile.TryRead(disk, file) is { Length: > 0 } content
            ? PartitionMetadataFile.Parse(content, file)
            : null;
    }
}
