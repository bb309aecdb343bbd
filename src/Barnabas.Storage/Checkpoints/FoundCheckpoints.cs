using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Reads the four offset checkpoints of a log directory, and works out what replaces a damaged one. Shared by the start
/// and by <c>fsck</c>. Blocks; throws <see cref="DiskException"/>.
/// </summary>
/// <remarks>
/// Recovery points, high watermarks and cleaner positions follow from the logs. Log start offsets do not: without them,
/// deleted records in the first segment of a log are readable again. Only the operator may accept that.
/// </remarks>
internal sealed class FoundCheckpoints
{
    /// <summary>
    /// The recovery point of a log whose checkpoint was lost. It stays in the file until the log was checked and
    /// flushed. Zero would not do: above the recovery point, the gaps of a compacted log count as a torn end.
    /// </summary>
    public static readonly Offset LostRecoveryPoint = new(-1);

    private const string DeletedRecordsReturn =
        "It cannot be derived from the records: without it, records that were removed by delete-records are readable "
        + "again if their segment still exists. Restore the file, or accept that with 'barnabas fsck --repair' and "
        + "delete the records again";

    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly List<DamagedCheckpoint> _damaged = [];

    public FoundCheckpoints(IDisk disk, string directory)
    {
        _disk = disk;
        _directory = directory;
        IsMarked = CheckpointText.IsMarked(AtomicFile.TryRead(disk, $"{directory}/{OffsetCheckpoint.HighWatermarks}"));
        HighWatermarks = Read(OffsetCheckpoint.HighWatermarks, "High watermarks are learned from the replicas again");
        CleanerPositions = Read(OffsetCheckpoint.CleanerPositions, "Compacted logs are compacted from their start");
        LogStartOffsets = ReadLogStartOffsets();
        RecoveryPoints = ReadRecoveryPoints();
    }

    public Dictionary<TopicPartition, Offset> RecoveryPoints { get; }

    public Dictionary<TopicPartition, Offset> HighWatermarks { get; }

    public Dictionary<TopicPartition, Offset> LogStartOffsets { get; }

    public Dictionary<TopicPartition, Offset> CleanerPositions { get; }

    /// <summary>The files that could not be read. The properties above contain what replaces them.</summary>
    public IReadOnlyList<DamagedCheckpoint> Damaged => _damaged;

    /// <summary>The partitions that the checkpoints name, with duplicates.</summary>
    public IEnumerable<TopicPartition> Partitions =>
        RecoveryPoints.Keys.Concat(HighWatermarks.Keys).Concat(LogStartOffsets.Keys);

    /// <summary>This software wrote the high watermarks, and no crash of Apache Kafka is left to recover.</summary>
    public bool IsMarked { get; }

    /// <summary>Apache Kafka creates this file when it starts, and writes high watermarks once it has a log.</summary>
    public bool KafkaRanLast => !IsMarked && _disk.FileExists($"{_directory}/{OffsetCheckpoint.CleanerPositions}");

    public bool Contain(TopicPartition partition) =>
        RecoveryPoints.ContainsKey(partition)
        || HighWatermarks.ContainsKey(partition)
        || LogStartOffsets.ContainsKey(partition);

    /// <summary>Reads for which folders the checkpoints were written, and compares the present ones.</summary>
    /// <param name="hasHistory">A broker of this software has used the directory.</param>
    public FolderRegistry ReadFolders(bool isClean, bool hasHistory)
    {
        FolderRegistry folders = new(_disk, _directory, FolderCheckpoint.Read(_disk, _directory) ?? RebuildFolders());
        bool wasUsed = hasHistory || Partitions.Any(FolderRegistry.Covers);
        folders.Reconcile(this, [.. ListPartitions()], hasCrashed: wasUsed && !isClean);
        return folders;
    }

    /// <summary>Replaces the damaged files, and returns a message for each.</summary>
    /// <exception cref="CheckpointFormatException">One of them cannot be derived. Nothing was changed.</exception>
    public List<string> Rebuild()
    {
        if (_damaged.Find(static file => !file.IsDerivable) is { } needed)
        {
            throw new CheckpointFormatException($"{_directory}/{needed.What}");
        }

        try
        {
            _damaged.ForEach(file => AtomicFile.Write(_disk, _directory, file.Name, file.Replacement));
        }
        catch (DiskException full) when (full.IsTransient)
        {
            // The next checkpoint or the next start replaces them.
        }

        return _damaged.ConvertAll(file => $"{_directory}/{file.What}");
    }

    /// <summary>Any folder may have been replaced, so recovery deletes nothing of them.</summary>
    private Dictionary<TopicPartition, FolderEntry> RebuildFolders()
    {
        const string Name = FolderCheckpoint.Name;
        Dictionary<TopicPartition, FolderEntry> entries = [];
        foreach (TopicPartition partition in ListPartitions().Where(FolderRegistry.Covers).Where(Contain))
        {
            string folder = $"{_directory}/{PartitionDirectoryName.Of(partition)}";
            if (_disk.DirectoryExists(folder) && FilePermissions.OfDirectory(_disk, folder) is null)
            {
                Uuid id = FolderIdFile.Find(_disk.List(folder)) ?? Uuid.Zero;
                entries[partition] = new(id, id.IsZero ? FolderOrigin.Foreign : FolderOrigin.Uncertain);
            }
        }

        const string What = $"{Name}: its checksum is wrong. The other checkpoints are applied to the present folders";
        _damaged.Add(new(Name, What, FolderCheckpoint.Format(entries), IsDerivable: true));
        return entries;
    }

    private Dictionary<TopicPartition, Offset> Read(string name, string consequence)
    {
        if (TryRead(name, out Dictionary<TopicPartition, Offset> offsets) is { } fault)
        {
            _damaged.Add(new(name, $"{fault}. {consequence}", OffsetCheckpoint.Format(offsets), IsDerivable: true));
        }

        return offsets;
    }

    private Dictionary<TopicPartition, Offset> ReadLogStartOffsets()
    {
        const string Name = OffsetCheckpoint.LogStartOffsets;
        if (TryRead(Name, out Dictionary<TopicPartition, Offset> offsets) is { } fault)
        {
            // The usual content is "no entries". A file that was zeroed in place shows that by its length.
            byte[] empty = OffsetCheckpoint.Format(offsets);
            using IDiskFile file = _disk.Open($"{_directory}/{Name}", FileOpening.Read);
            bool wasEmpty = file.Length == empty.Length && CheckpointText.IsZeroed(AtomicFile.Read(_disk, file.Path));
            string consequence = wasEmpty ? "It is too short to have had an entry" : DeletedRecordsReturn;
            _damaged.Add(new(Name, $"{fault}. {consequence}", empty, IsDerivable: wasEmpty));
        }

        return offsets;
    }

    private Dictionary<TopicPartition, Offset> ReadRecoveryPoints()
    {
        const string Name = OffsetCheckpoint.RecoveryPoints;
        string? fault = TryRead(Name, out Dictionary<TopicPartition, Offset> offsets);
        List<TopicPartition> partitions = offsets.Count == 0 ? ListPartitions() : [];
        if (fault is null && partitions.Exists(CleanerPositions.ContainsKey))
        {
            // Recovery points are written before each compaction.
            fault = $"{Name}: it is missing or empty, although logs were compacted";
        }

        if (fault is not null)
        {
            partitions.ForEach(partition => offsets[partition] = LostRecoveryPoint);
            string what = $"{fault}. After an unclean shutdown, all records are checked";
            _damaged.Add(new(Name, what, OffsetCheckpoint.Format(offsets), IsDerivable: true));
        }

        return offsets;
    }

    /// <summary>Returns what is wrong with the file, or null. A file that is missing has no entries.</summary>
    private string? TryRead(string name, out Dictionary<TopicPartition, Offset> offsets)
    {
        try
        {
            offsets = OffsetCheckpoint.Parse(AtomicFile.TryRead(_disk, $"{_directory}/{name}"), name);
            return null;
        }
        catch (CheckpointFormatException damage)
        {
            offsets = [];
            return damage.Message.Replace($"{_directory}/", "", StringComparison.Ordinal);
        }
    }

    /// <summary>The partitions that have a folder, including future logs.</summary>
    private List<TopicPartition> ListPartitions()
    {
        List<TopicPartition> partitions = [];
        foreach (string name in _disk.List(_directory))
        {
            if (PartitionDirectoryName.Parse(name, out TopicPartition partition)
                is PartitionDirectoryKind.Partition or PartitionDirectoryKind.Future)
            {
                partitions.Add(partition);
            }
        }

        return partitions;
    }
}
