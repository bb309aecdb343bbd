using System.Collections.Concurrent;
using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Deletes logs of a directory: renames their directories at once, and removes them after <c>file.delete.delay.ms</c>.
/// Blocks. What a transient failure prevents, such as a full disk, is tried again with <see cref="Retry"/>.
/// </summary>
internal sealed class LogRemoval(
    LogServices services,
    string path,
    DirectoryLogs logs,
    DirectoryCheckpoints checkpoints,
    DeletionQueue deletions,
    DirectoryHealth health)
{
    private readonly Lock _gate = new();
    private readonly List<Removal> _postponed = [];
    private readonly ConcurrentQueue<string> _strays = new();
    private volatile bool _hasPostponed;

    /// <summary>The new names of the folders that this process has set aside. Does not block.</summary>
    public IEnumerable<string> Strays => _strays;

    /// <param name="partitions">
    /// Which partitions; with <c>IsFuture</c> the copy that is moving to this directory. Others are ignored.
    /// </param>
    /// <param name="onlyIf">Deletes a partition only if this is its log.</param>
    public void Delete(
        IEnumerable<(TopicPartition Id, bool IsFuture)> partitions, long nowMs, PartitionLog? onlyIf = null)
    {
        var gone = new List<(TopicPartition Id, string Name, PartitionLog? Log)>();
        foreach ((TopicPartition id, bool isFuture) in partitions)
        {
            if (logs.Take(id, isFuture, onlyIf) is ({ } name, var log))
            {
                gone.Add((id, name, log));
            }
        }

        if (gone.Count == 0 || health.OfflineReason is not null)
        {
            return;
        }

        try
        {
            Delete(gone, nowMs);
        }
        catch (DiskException failure)
        {
            health.OnFailure(failure);
        }
    }

    /// <summary>
    /// Tries again to rename what could not be renamed. To be called regularly, and before a partition is opened whose
    /// old directory may still be there. Does nothing if there is none.
    /// </summary>
    public void Retry(long nowMs)
    {
        if (!_hasPostponed || health.OfflineReason is not null)
        {
            return;
        }

        // Whoever opens such a partition waits until this is finished.
        lock (_gate)
        {
            Removal[] again = [.. _postponed];
            _postponed.Clear();
            try
            {
                Rename(again, nowMs);
            }
            catch (DiskException failure)
            {
                health.OnFailure(failure);
            }

            _hasPostponed = _postponed.Count > 0;
        }
    }

    /// <summary>True if the directory of a deleted log still has the partition's name.</summary>
    public bool IsPostponed(TopicPartition partition)
    {
        if (!_hasPostponed)
        {
            return false;
        }

        string? name = PartitionDirectoryName.Of(partition);
        lock (_gate)
        {
            return _postponed.Exists(removal => !removal.IsRenamed && removal.Name == name);
        }
    }

    /// <summary>See <see cref="LogDirectory.SetAside"/>.</summary>
    public string? SetAside(TopicPartition partition, bool closes = false)
    {
        PartitionLog? open = logs.Find(partition);
        if ((open is not null && !closes) || health.OfflineReason is not null)
        {
            return null;
        }

        if (open is not null)
        {
            logs.Take(partition, isFuture: false);
            open.GoOffline($"{partition} was set aside");
            open.ReleaseFiles();
        }

        string to = $"{path}/{PartitionDirectoryName.OfStray(partition, Uuid.Random(services.Entropy))}";
        try
        {
            TakeOutOfCheckpoints([partition], wereOpen: open is not null);
            services.Disk.Rename($"{path}/{PartitionDirectoryName.Of(partition)}", to);
            services.Disk.SyncDirectory(path);
        }
        catch (DiskException failure)
        {
            health.OnFailure(failure);
            return null;
        }

        logs.Take(partition, isFuture: false);
        _strays.Enqueue(to[(path.Length + 1)..]);
        return to;
    }

    private void Delete(List<(TopicPartition Id, string Name, PartitionLog? Log)> gone, long nowMs)
    {
        foreach ((TopicPartition id, _, PartitionLog? log) in gone)
        {
            log?.GoOffline($"{id} was deleted");
            log?.ReleaseFiles();
        }

        TakeOutOfCheckpoints(
            gone.ConvertAll(static item => item.Id), wereOpen: gone.Exists(static item => item.Log is not null));
        Rename(
            gone.ConvertAll(item => new Removal(
                item.Name,
                PartitionDirectoryName.OfDeleted(item.Id, Uuid.Random(services.Entropy))!,
                item.Log?.Config.FileDeleteDelayMs ?? 0)),
            nowMs);
    }

    private void Rename(IReadOnlyList<Removal> removals, long nowMs)
    {
        var renamed = new List<Removal>(removals.Count);
        foreach (Removal removal in removals)
        {
            if (removal.IsRenamed || TryRename(removal))
            {
                renamed.Add(removal with { IsRenamed = true });
            }
            else
            {
                Postpone([removal]);
            }
        }

        // Synced before any file is removed: under its old name a directory must be complete.
        if (renamed.Count > 0 && !Try(() => services.Disk.SyncDirectory(path)))
        {
            Postpone(renamed);
            return;
        }

        foreach (Removal removal in renamed)
        {
            deletions.Add($"{path}/{removal.DeletedName}", isDirectory: true, nowMs + removal.DelayMs);
        }
    }

    private void Postpone(IReadOnlyCollection<Removal> removals)
    {
        lock (_gate)
        {
            _postponed.AddRange(removals);
            _hasPostponed = true;
        }
    }

    /// <summary>False if it may succeed later.</summary>
    private bool TryRename(Removal removal)
    {
        try
        {
            return Try(() => services.Disk.Rename($"{path}/{removal.Name}", $"{path}/{removal.DeletedName}"));
        }
        catch (DiskException failure) when (failure.Error == DiskError.NotPermitted)
        {
            // On Windows, a directory cannot be renamed while a file in it is open, such as one that is being flushed.
            return false;
        }
    }

    /// <summary>False after a transient failure.</summary>
    private static bool Try(Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (DiskException failure) when (failure.IsTransient)
        {
            return false;
        }
    }

    private void TakeOutOfCheckpoints(IReadOnlyCollection<TopicPartition> partitions, bool wereOpen)
    {
        try
        {
            checkpoints.TakeOut(partitions, wereOpen);
        }
        catch (DiskException failure) when (failure.IsTransient)
        {
            // A full disk must not prevent deletions. This is done again before a partition is created.
        }
    }

    /// <summary>A log that is deleted but not yet queued for the removal of its files.</summary>
    private readonly record struct Removal(string Name, string DeletedName, long DelayMs, bool IsRenamed = false);
}
