using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// Allows two renames that Windows refuses: of a directory with open files, which are closed and opened again, and over
/// a deleted segment that is still being read. Thread-safe.
/// </summary>
public sealed class ReopeningDisk(IDisk disk) : IDisk
{
    /// <summary>Recovery removes files with this suffix, so they need not be replaced atomically.</summary>
    private const string Deleted = ".deleted";

    private readonly Lock _gate = new();

    /// <summary>The open files that still have a name, with their current paths.</summary>
    private readonly Dictionary<ReopeningFile, string> _open = [];
    private long _discarded;

    public string BootId => disk.BootId;

    public int OpenFilesMax => disk.OpenFilesMax;

    public IDiskFile Open(string path, FileOpening opening)
    {
        lock (_gate)
        {
            ReopeningFile file = new(disk.Open(path, opening), opening, Forget);
            _open.Add(file, Normal(path));
            return file;
        }
    }

    public void Rename(string from, string to)
    {
        lock (_gate)
        {
            if (disk.DirectoryExists(from))
            {
                RenameDirectory(from, to);
                return;
            }

            if (to.EndsWith(Deleted, StringComparison.Ordinal) && from != to && OpenAt(to).Length > 0)
            {
                // Renamed first: some file systems keep the name of a deleted file until it is closed.
                string aside = $"{to}.{++_discarded}{Deleted}";
                Move(to, aside);
                DeleteFile(aside);
            }

            Move(from, to);
        }
    }

    public void DeleteFile(string path)
    {
        lock (_gate)
        {
            disk.DeleteFile(path);
            Array.ForEach(OpenAt(path), Forget);
        }
    }

    public void DeleteDirectory(string path)
    {
        lock (_gate)
        {
            foreach (string file in OpenAt(path).Select(file => _open[file]).Distinct().ToArray())
            {
                DeleteFile(file);
            }
        }

        disk.DeleteDirectory(path);
    }

    public IDirectoryLock? TryLock(string path) => disk.TryLock(path);

    public IReadOnlyList<string> List(string path) => disk.List(path);

    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public void SyncDirectory(string path) => disk.SyncDirectory(path);

    public long LastModifiedMs(string path) => disk.LastModifiedMs(path);

    public long FreeBytes(string path) => disk.FreeBytes(path);

    public long TotalBytes(string path) => disk.TotalBytes(path);

    private static string Normal(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    private void RenameDirectory(string from, string to)
    {
        ReopeningFile[] files = OpenAt(from);
        Array.ForEach(files, static file => file.Suspend());
        try
        {
            Move(from, to);
        }
        finally
        {
            Array.ForEach(files, file => file.Resume(disk, _open[file]));
        }
    }

    private void Move(string from, string to)
    {
        ReopeningFile[] moved = OpenAt(from);
        disk.Rename(from, to);
        Array.ForEach([.. OpenAt(to).Except(moved)], Forget);
        Array.ForEach(moved, file => _open[file] = Normal(to) + _open[file][from.Length..]);
    }

    /// <summary>The open files that have this path or are below it.</summary>
    private ReopeningFile[] OpenAt(string path)
    {
        string name = Normal(path);
        string below = $"{name}/";
        return [.. _open
            .Where(file => file.Value == name || file.Value.StartsWith(below, StringComparison.Ordinal))
            .Select(static file => file.Key)];
    }

    private void Forget(ReopeningFile file)
    {
        lock (_gate)
        {
            _open.Remove(file);
        }
    }
}
