using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>How far the log in a folder reaches, read without opening it.</summary>
/// <param name="Epoch">That of the last batch; null if it is unknown.</param>
/// <param name="LacksEnd">The readable batches end before the checkpoints.</param>
/// <param name="ModifiedMs">When the last segment was written.</param>
internal readonly record struct FolderExtent(LeaderEpoch? Epoch, Offset End, long Bytes, bool LacksEnd, long ModifiedMs)
{
    /// <summary>Blocks; throws <see cref="DiskException"/>.</summary>
    public static FolderExtent Read(IDisk disk, LogDirectory directory, TopicPartition partition)
    {
        string folder = $"{directory.Path}/{PartitionDirectoryName.Of(partition)}";
        List<Offset> segments = PartitionFiles.From(disk.List(folder)).Segments;
        (LeaderEpoch? epoch, Offset end, long modifiedMs) = (null, segments.LastOrDefault(), 0);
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
            }
        }

        // The checkpoints lag after a crash, and the batches end early after damage.
        Offset known = directory.KnownEnd(partition);
        if (known > end && LeaderEpochCheckpoint.ReadLastBefore(disk, folder, known) is { } last)
        {
            epoch = epoch > last.Epoch ? epoch : last.Epoch;
        }

        return new(epoch, Offset.Max(known, end), TruncatedRecords.SizeOf(disk, folder), known > end, modifiedMs);
    }

    /// <summary>
    /// True if this log is known to be the later one. Offsets count only within an epoch, because they can start again
    /// after an unclean election. A log whose records have all expired has no epoch, so the files' times decide.
    /// </summary>
    public bool Supersedes(FolderExtent other) => Bytes > 0 && (Epoch, other.Epoch) switch
    {
        (null, _) => false,
        ({ } own, { } theirs) => own > theirs || (own == theirs && End > other.End && !LacksEnd),
        _ => other.Bytes == 0 && !LacksEnd && (other.End == Offset.Zero || ModifiedMs > other.ModifiedMs),
    };

    /// <summary>The best guess. With equal ends, the smaller may be the remains of an interrupted move.</summary>
    public bool IsAheadOf(FolderExtent other) =>
        Supersedes(other) || (!other.Supersedes(this) && (End != other.End ? End > other.End : Bytes > other.Bytes));
}
