using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// What a broker has left in its log directories in KRaft mode, before it went back to ZooKeeper mode: the
/// <see cref="AppliedRecordFiles"/>, and its copy of the metadata log unless that is elsewhere. Both would contradict
/// the new quorum of a later migration. On the metadata mailbox; blocks.
/// </summary>
internal sealed class QuorumLeftovers(LogDirectories directories, IDisk disk, TimeProvider time, IBrokerEvents events)
{
    private static readonly TopicPartition Log = new(InternalTopics.ClusterMetadata, 0);

    private bool _isRemoved;

    /// <summary>True if the broker has run in KRaft mode since it last had a controller in ZooKeeper mode.</summary>
    public bool HasRunInKRaftMode =>
        directories.All.Any(directory => !directory.WasClosedByKafka && HasAppliedRecord(directory));

    /// <summary>Apache Kafka leaves no other trace of KRaft mode, and this one also with the migration flag.</summary>
    public bool HasMetadataLog => directories.All.Any(static directory => directory.Contains(Log));

    /// <summary>Only the first call has an effect.</summary>
    /// <param name="mayBeLastCopy">The copy of the metadata log is set aside instead.</param>
    public void Remove(bool mayBeLastCopy)
    {
        if (_isRemoved)
        {
            return;
        }

        _isRemoved = true;
        foreach (LogDirectory directory in directories.All)
        {
            if (directory.Contains(Log) && !mayBeLastCopy)
            {
                directory.Delete([Log], time.UnixMilliseconds);
                events.ClusterChanged($"The copy of the KRaft metadata log in {directory.Path} was removed");
            }
            else if (directory.Contains(Log) && directory.SetAside(Log) is { } aside)
            {
                events.ClusterImpaired($"The copy of the KRaft metadata log was set aside as {aside}. It may have "
                    + "changes that ZooKeeper lacks; 'barnabas dump-log --cluster-metadata-decoder' reads it");
            }

            try
            {
                disk.DeleteFile(AppliedRecordPath(directory));
            }
            catch (DiskException)
            {
                // A failing disk is reported by those who need it.
            }
        }
    }

    private static string AppliedRecordPath(LogDirectory directory) => $"{directory.Path}/{AppliedRecordFiles.Name}";

    private bool HasAppliedRecord(LogDirectory directory)
    {
        try
        {
            return disk.FileExists(AppliedRecordPath(directory));
        }
        catch (DiskException)
        {
            // The other directories have the file too.
            return false;
        }
    }
}
