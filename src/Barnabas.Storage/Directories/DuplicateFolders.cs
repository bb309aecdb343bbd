using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Chooses between two folders of a partition, as when a disk returns whose folder was rescued or copied to another.
/// </summary>
internal static class DuplicateFolders
{
    /// <summary>An open log, or else the one that is further ahead. Blocks.</summary>
    public static LogDirectory Choose(IDisk disk, TopicPartition partition, LogDirectory first, LogDirectory second)
    {
        if (first.Find(partition) is not null || second.Find(partition) is not null)
        {
            return first.Find(partition) is not null ? first : second;
        }

        try
        {
            (Uuid one, Uuid other) = (first.StoredTopicId(partition), second.StoredTopicId(partition));
            if (one != other)
            {
                // The caller refuses that of an earlier topic, which it cannot tell without an id.
                return one.IsZero ? second : first;
            }

            (LogDirectory known, LogDirectory rival) = first.Remembers(partition) ? (first, second) : (second, first);
            FolderExtent own = FolderExtent.Read(disk, known, partition);
            FolderExtent theirs = FolderExtent.Read(disk, rival, partition);
            return IsSuccessor(disk, rival, theirs, known, own) ? rival
                : IsSuccessor(disk, known, own, rival, theirs) ? known
                : MayReplace(rival, partition, theirs.End, own.End) && theirs.IsAheadOf(own) ? rival
                : known;
        }
        catch (DiskException)
        {
            return first;
        }
    }

    /// <summary>True if a folder of the same topic is known to be later than the expected one. Blocks.</summary>
    public static bool IsLater(IDisk disk, TopicPartition partition, LogDirectory rival, LogDirectory expected)
    {
        if (rival.Find(partition) is not null || expected.Find(partition) is not null)
        {
            return rival.Find(partition) is not null;
        }

        try
        {
            FolderExtent own = FolderExtent.Read(disk, expected, partition);
            FolderExtent theirs = FolderExtent.Read(disk, rival, partition);
            if (rival.StoredTopicId(partition) != expected.StoredTopicId(partition))
            {
                return false;
            }

            // Without records the expected log has no epoch that could show it to be the later one.
            if (own is { Bytes: 0, End.Value: > 0 } && DirectoryHistory.RanWithout(disk, expected, rival))
            {
                return false;
            }

            return IsSuccessor(disk, rival, theirs, expected, own)
                || (MayReplace(rival, partition, theirs.End, own.End) && theirs.Supersedes(own));
        }
        catch (DiskException)
        {
            return false;
        }
    }

    /// <summary>True if a log was in use while the directory of one without records was absent.</summary>
    private static bool IsSuccessor(
        IDisk disk, LogDirectory directory, FolderExtent log, LogDirectory other, FolderExtent otherLog) =>
        otherLog.Bytes == 0 && log.End > Offset.Zero && DirectoryHistory.RanWithout(disk, directory, other);

    /// <summary>Only a log that was in use here can have been truncated by a later leader.</summary>
    private static bool MayReplace(LogDirectory rival, TopicPartition partition, Offset rivalEnd, Offset ownEnd) =>
        rival.Remembers(partition) || rivalEnd >= ownEnd;
}
