using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>The log directory in which a replica is expected.</summary>
internal static class KnownDirectory
{
    /// <summary>Null if the replica has no files yet, as far as the metadata know. Blocks.</summary>
    public static Uuid? Of(
        TopicPartition id, PartitionImage state, IReplicaMetadata metadata, LogDirectories directories)
    {
        Uuid assigned = state.DirectoryOf(metadata.Self);
        // In ZooKeeper mode the broker may have made a new copy, and does not report its directory.
        if (metadata.IsMigrating
            && directories.All.FirstOrDefault(directory => directory.Id == assigned) is { } home
            && home.Contains(id))
        {
            return directories.WithLatest(id, home).Id;
        }

        return assigned == DirectoryId.Unassigned ? null : assigned;
    }
}
