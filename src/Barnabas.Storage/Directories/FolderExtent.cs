using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>How far the log in a folder reaches, read without opening it.</summary>
/// <param name="Epoch">That of the last batch; null if it is unknown.</param>
/// <param name="LacksEnd">The readable batches end before the checkpoints.</param>
/// <param name="ModifiedMs">When the last segment was written; at most the timestamp of the last batch.</param>
internal readonly record struct FolderExtent(LeaderEpoch? Epoch, Offset End, long Bytes, bool LacksEnd, long ModifiedMs)
{
    /// <summary>Blocks; throws <see cref="DiskException"/>.</summary>
    public static FolderExtent Read(IDisk disk, LogDirectory directory, TopicPartition partition)
    {
        string folder = $"{directory.Path}/{PartitionDirectoryName.Of(partition)}";
        List<Offset> segments = PartitionFiles.From(disk.List(folder)).Segments;
        (LeaderEpoch? epoch, Offset end, long modifiedMs) = (null, segments.LastOrDefault(), 0);
        long timestamp = long.MaxValue;
        var buffer = new byte[64 * 1024];
        for (int i = segments.Count - 1; i >= 0 && epoch is null; i--)
        {
            string path = SegmentFileNames.PathOf(folder, segments[i], SegmentFileNames.Log);
            modifiedMs = Math.Max(modifiedMs, disk.LastModifiedMs(path));
            using IDiskFile file = disk.Open(path, FileOpening.Read);
            var scanner = new BatchScanner(file, buffer, 0, file.Length);
            while (scanner.MoveNext())
            {
                (epoch, end) = (scanner.Current.PartitionLeaderEpoch, Offset.Max(end, scanner.Current.NextOffset));
                timestamp = scanner.Current.MaxTimestamp;
            }
        }

        // The checkpoints lag after a crash, and the batches end early after damage.
        Offset known = directory.KnownEnd(partition);
        if (known > end && LeaderEpochCheckpoint.ReadLastBefore(disk, folder, known) is { } last)
        {
            epoch = epoch > last.Epoch ? epoch : last.Epoch;
        }

        // Copying gives old files a new time.
        modifiedMs = Math.Min(modifiedMs, timestamp);
        return new(epoch, Offset.Max(known, end), TruncatedRecords.SizeOf(disk, folder), known > end, modifiedMs);
    }

    /// <summary>
    /// True if this log is known to be the later one. Offsets count only within an epoch, because they can start again
    /// after an unclean election. A log without records has no epoch: it yields to a longer or a newer one, and never
    /// replaces one with records.
    /// </summary>
    public bool Supersedes(FolderExtent other) => Bytes > 0 && Epoch is { } own && other.Epoch is { } theirs
        ? own > theirs || (own == theirs && End > other.End && !LacksEnd)
        : other.Bytes == 0 && ((End > other.End && !LacksEnd) || (Bytes > 0 && ModifiedMs > other.ModifiedMs));

    /// <summary>The best guess. With equal ends, the smaller may be the remains of an interrupted move.</summary>
    public bool IsAheadOf(FolderExtent other) =>
        Supersedes(other) || (!other.Supersedes(this) && (End != other.End ? End > other.End : Bytes > other.Bytes));
}
