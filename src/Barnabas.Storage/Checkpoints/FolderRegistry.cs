using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Records for which folders the checkpoints of a log directory were written. Kafka's checkpoints go by the name of a
/// partition, but operators move and restore folders. The metadata log has no entry. From any thread.
/// </summary>
internal sealed class FolderRegistry(IDisk disk, string directory, Dictionary<TopicPartition, FolderEntry> stored)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TopicPartition, FolderEntry> _entries = stored;
    private bool _hasChanged;

    public static bool Covers(TopicPartition partition) => partition.Topic != PartitionDirectoryName.MetadataTopic;

    /// <summary>Compares the checkpoints with the folders that a start has found.</summary>
    /// <param name="hasCrashed">The last process may have left logs that no checkpoint names yet.</param>
    public void Reconcile(FoundCheckpoints found, HashSet<TopicPartition> present, bool hasCrashed)
    {
        // It may have replaced folders, and its checkpoints are then for those. After its crash, doubts are kept:
        // they may be those of a later process of ours.
        bool kafkaRanLast = found.KafkaRanLast;
        foreach ((TopicPartition partition, FolderEntry entry) in _entries)
        {
            if ((kafkaRanLast && (!hasCrashed || entry.Origin == FolderOrigin.Own))
                || !(present.Contains(partition) || found.Contain(partition)))
            {
                Remove(partition);
            }
        }

        foreach (TopicPartition absent in found.Partitions.Where(partition => !present.Contains(partition)))
        {
            MarkAbsent(absent);
        }

        foreach (TopicPartition partition in present.Where(partition => !found.RecoveryPoints.ContainsKey(partition)))
        {
            if (hasCrashed && Find(partition) is { Origin: FolderOrigin.Own } entry)
            {
                // The recovery point is written before the entry, so somebody has removed it.
                Set(partition, entry with { Origin = FolderOrigin.Uncertain });
            }
            else if (!hasCrashed && Find(partition) is null && !found.Contain(partition))
            {
                MarkAbsent(partition);
            }
        }
    }

    /// <param name="names">The files in the partition's folder.</param>
    /// <param name="isCheckpointed">Another checkpoint names the partition.</param>
    public FolderOrigin OriginOf(TopicPartition partition, IReadOnlyList<string> names, bool isCheckpointed)
    {
        Uuid? id = FolderIdFile.Find(names);
        if (Find(partition) is { } entry)
        {
            return id == entry.Id ? entry.Origin : FolderOrigin.Foreign;
        }

        // A new log is checkpointed before it gets an id, and usually before it gets an epoch file.
        return isCheckpointed || !Covers(partition) ? FolderOrigin.Own
            : id != Uuid.Zero ? FolderOrigin.Foreign
            : names.Contains(LeaderEpochCheckpoint.Name) ? FolderOrigin.Uncertain
            : FolderOrigin.Own;
    }

    public FolderEntry? Find(TopicPartition partition)
    {
        lock (_gate)
        {
            return _entries.TryGetValue(partition, out FolderEntry entry) ? entry : null;
        }
    }

    /// <summary>The checkpoints do not cover what happens to the folder while it is elsewhere.</summary>
    public void MarkAbsent(TopicPartition partition) => Set(
        partition,
        Find(partition) is { Id.IsZero: false } entry
            ? entry with { Origin = FolderOrigin.Uncertain }
            : new FolderEntry(Uuid.Zero, FolderOrigin.Foreign));

    /// <param name="isWanted">Called under the lock, so that it is ordered with <see cref="Remove"/>.</param>
    public void Set(TopicPartition partition, FolderEntry entry, Func<bool>? isWanted = null)
    {
        lock (_gate)
        {
            if (Covers(partition) && Find(partition) != entry && isWanted?.Invoke() != false)
            {
                (_entries[partition], _hasChanged) = (entry, true);
            }
        }
    }

    /// <summary>False if there was no entry.</summary>
    public bool Remove(TopicPartition partition)
    {
        lock (_gate)
        {
            bool hadEntry = _entries.Remove(partition);
            _hasChanged |= hadEntry;
            return hadEntry;
        }
    }

    /// <summary>
    /// Writes any changes. To be called before another checkpoint is written, which would make a foreign folder look
    /// like an own one. Blocks; throws <see cref="DiskException"/>.
    /// </summary>
    public void Save()
    {
        lock (_gate)
        {
            if (_hasChanged)
            {
                AtomicFile.Write(disk, directory, FolderCheckpoint.Name, FolderCheckpoint.Format(_entries));
                _hasChanged = false;
            }
        }
    }
}
