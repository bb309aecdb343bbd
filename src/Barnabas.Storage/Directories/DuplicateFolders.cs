using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Chooses between two folders of a partition if the metadata name neither directory, as when a disk returns whose
/// folder was rescued to another.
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
            (Extent own, Extent theirs) = (ExtentOf(disk, known, partition), ExtentOf(disk, rival, partition));
            // Only a log that was in use here can have been truncated by a later leader.
            bool mayReplace = rival.Remembers(partition) || theirs.End >= own.End;
            return mayReplace && theirs.IsAheadOf(own) ? rival : known;
        }
        catch (DiskException)
        {
            return first;
        }
    }

    /// <summary>True if a folder of the same topic has later records than the expected one. Blocks.</summary>
    public static bool IsLater(IDisk disk, TopicPartition partition, LogDirectory rival, LogDirectory expected)
    {
        try
        {
            return rival.StoredTopicId(partition) == expected.StoredTopicId(partition)
                && Choose(disk, partition, expected, rival) == rival
                && (rival.Find(partition) is not null
                    || (ExtentOf(disk, rival, partition) with { Bytes = 0 })
                        .IsAheadOf(ExtentOf(disk, expected, partition)));
        }
        catch (DiskException)
        {
            return false;
        }
    }

    /// <summary>The checkpoints lag after a crash, and the batches end early after damage.</summary>
    private static Extent ExtentOf(IDisk disk, LogDirectory directory, TopicPartition partition)
    {
        string folder = $"{directory.Path}/{PartitionDirectoryName.Of(partition)}";
        List<Offset> segments = PartitionFiles.From(disk.List(folder)).Segments;
        (LeaderEpoch? epoch, Offset end) = (null, segments.LastOrDefault());
        var buffer = new byte[64 * 1024];
        for (int i = segments.Count - 1; i >= 0 && epoch is null; i--)
        {
            using IDiskFile file =
                disk.Open(SegmentFileNames.PathOf(folder, segments[i], SegmentFileNames.Log), FileOpening.Read);
            var scanner = new BatchScanner(file, buffer, 0, file.Length);
            while (scanner.MoveNext())
            {
                (epoch, end) = (scanner.Current.PartitionLeaderEpoch, Offset.Max(end, scanner.Current.NextOffset));
            }
        }

        Offset known = directory.KnownEnd(partition);
        return new Extent(known > end ? null : epoch, Offset.Max(known, end), TruncatedRecords.SizeOf(disk, folder));
    }

    /// <param name="Epoch">That of the last batch; null if it is unknown.</param>
    private readonly record struct Extent(LeaderEpoch? Epoch, Offset End, long Bytes)
    {
        /// <summary>With equal ends, the smaller may be the remains of an interrupted copy or move.</summary>
        public bool IsAheadOf(Extent other) =>
            Epoch is { } own && other.Epoch is { } theirs && own != theirs ? own > theirs
            : End != other.End ? End > other.End
            : Bytes > other.Bytes;
    }
}
