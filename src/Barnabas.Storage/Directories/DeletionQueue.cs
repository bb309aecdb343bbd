using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Files and directories that were renamed for deletion and are removed after <c>file.delete.delay.ms</c>, so that
/// readers that have just opened them can finish. After a crash they are found by their names.
/// </summary>
internal sealed class DeletionQueue(IDisk disk)
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<(string Path, bool IsDirectory), long> _due = new();

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _due.Count;
            }
        }
    }

    public void Add(string path, bool isDirectory, long dueMs)
    {
        lock (_gate)
        {
            _due.Enqueue((path, isDirectory), dueMs);
        }
    }

    /// <summary>
    /// Removes what is due, and returns how many files and directories that were. What cannot be removed now stays due.
    /// Blocks.
    /// </summary>
    public int RemoveDue(long nowMs)
    {
        int removed = 0;
        List<(string Path, bool IsDirectory)> again = [];
        while (TryTake(nowMs, out (string Path, bool IsDirectory) item))
        {
            try
            {
                Remove(item.Path, item.IsDirectory);
                removed++;
            }
            catch (DiskException failure) when (failure.IsTransient)
            {
                again.Add(item);
            }
        }

        again.ForEach(item => Add(item.Path, item.IsDirectory, nowMs));
        return removed;
    }

    private void Remove(string path, bool isDirectory)
    {
        disk.EvictFromCache(path);
        if (isDirectory)
        {
            disk.DeleteDirectory(path);
        }
        else if (disk.FileExists(path))
        {
            // The directory may have been deleted since, together with this file.
            disk.DeleteFile(path);
        }
    }

    private bool TryTake(long nowMs, out (string Path, bool IsDirectory) item)
    {
        lock (_gate)
        {
            bool due = _due.TryPeek(out item, out long at) && at <= nowMs;
            return due && _due.TryDequeue(out item, out _);
        }
    }
}
