using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// The copy of the metadata log that a broker has made in KRaft mode, before it went back to ZooKeeper mode. It would
/// contradict the new quorum of a later migration, and can be fetched again from the same quorum.
/// </summary>
internal static class QuorumLeftovers
{
    /// <summary>Blocks.</summary>
    public static void Remove(LogDirectories directories, IDisk disk, long nowMs, IBrokerEvents events)
    {
        TopicPartition log = new(InternalTopics.ClusterMetadata, 0);
        foreach (LogDirectory directory in directories.All)
        {
            if (directory.Contains(log))
            {
                directory.Delete([log], nowMs);
                events.ClusterChanged($"The copy of the KRaft metadata log in {directory.Path} was removed");
            }

            try
            {
                disk.DeleteFile($"{directory.Path}/{AppliedRecordFiles.Name}");
            }
            catch (DiskException)
            {
                // A failing disk is reported by those who need it.
            }
        }
    }
}
