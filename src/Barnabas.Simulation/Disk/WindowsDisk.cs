using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>
/// A disk with the rules of Windows: a directory with open files can be neither renamed nor deleted, and an open file
/// cannot be replaced. An open file itself can be renamed and deleted, because the files are opened for that.
/// Names keep their case, but are found in any. It belongs to one process.
/// </summary>
public sealed class WindowsDisk(IDisk disk) : IDisk
{
    private readonly Lock _gate = new();
    private readonly List<OpenFile> _open = [];

    public string BootId => disk.BootId;

    public int OpenFilesMax => disk.OpenFilesMax;

    /// <summary>The calls that failed because a file was open.</summary>
    public List<string> Refusals { get; } = [];

    /// <summary>How many directories were renamed.</summary>
    public int DirectoriesRenamed { get; private set; }

    /// <summary>The names of the open files.</summary>
    public IReadOnlyList<string> OpenFiles
    {
        get
        {
            lock (_gate)
            {
                return [.. _open.Select(static file => file.Now)];
            }
        }
    }

    public IDiskFile Open(string path, FileOpening opening)
    {
        lock (_gate)
        {
            path = Stored(path);
            OpenFile file = new(this, disk.Open(path, opening)) { Now = path };
            _open.Add(file);
            return file;
        }
    }

    public bool FileExists(string path) => disk.FileExists(Stored(path));

    public bool DirectoryExists(string path) => disk.DirectoryExists(Stored(path));

    public long LastModifiedMs(string path) => disk.LastModifiedMs(Stored(path));

    public void CreateDirectory(string path) => disk.CreateDirectory(Stored(path));

    public void DeleteFile(string path)
    {
        lock (_gate)
        {
            path = Stored(path);
            disk.DeleteFile(path);
            // NTFS takes it out of its directory at once.
            _open.FindAll(file => file.Now == path).ForEach(static file => file.Now = $"deleted: {file.Now}");
        }
    }

    public void DeleteDirectory(string path)
    {
        lock (_gate)
        {
            path = Stored(path);
            RequireClosed(file => file.StartsWith($"{path}/", StringComparison.Ordinal), path);
            disk.DeleteDirectory(path);
        }
    }

    public void Rename(string from, string to)
    {
        lock (_gate)
        {
            (from, to) = (Stored(from), Stored(to));
            RequireClosed(file => file == to || file.StartsWith($"{from}/", StringComparison.Ordinal), from);
            if (disk.DirectoryExists(to))
            {
                throw new DiskException(DiskError.Failed, to, "not even an empty directory can be replaced");
            }

            DirectoriesRenamed += disk.DirectoryExists(from) ? 1 : 0;
            disk.Rename(from, to);
            foreach (OpenFile renamed in _open.Where(file => file.Now == from))
            {
                renamed.Now = to;
            }
        }
    }

    public void SyncDirectory(string path) => disk.SyncDirectory(Stored(path));

    public IReadOnlyList<string> List(string path) => disk.List(Stored(path));

    public long FreeBytes(string path) => disk.FreeBytes(path);

    public long TotalBytes(string path) => disk.TotalBytes(path);

    public IDirectoryLock? TryLock(string path) => disk.TryLock(Stored(path));

    /// <summary>The path with the spelling of those of its names that exist.</summary>
    private string Stored(string path)
    {
        int slash = path.LastIndexOf('/');
        if (slash <= 0 || disk.FileExists(path) || disk.DirectoryExists(path))
        {
            return path;
        }

        (string parent, string name) = (Stored(path[..slash]), path[(slash + 1)..]);
        IReadOnlyList<string> names = disk.DirectoryExists(parent) ? disk.List(parent) : [];
        return $"{parent}/{names.FirstOrDefault(text => text.Equals(name, StringComparison.OrdinalIgnoreCase), name)}";
    }

    private void RequireClosed(Func<string, bool> isConcerned, string path)
    {
        if (_open.Find(file => isConcerned(file.Now)) is { } open)
        {
            Refusals.Add($"{path}: {open.Now} is open");
            throw new DiskException(DiskError.NotPermitted, path, $"{open.Now} is open");
        }
    }

    private sealed class OpenFile(WindowsDisk owner, IDiskFile file) : IDiskFile
    {
        /// <summary>The name that the file has now.</summary>
        public required string Now { get; set; }

        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> destination, long position) => file.Read(destination, position);

        public void Write(ReadOnlySpan<byte> source, long position) => file.Write(source, position);

        public void SetLength(long length) => file.SetLength(length);

        public void Reserve(long length) => file.Reserve(length);

        public void Sync() => file.Sync();

        public void WriteOut() => file.WriteOut();

        public bool IsResident(long position, int count) => file.IsResident(position, count);

        public void Dispose()
        {
            lock (owner._gate)
            {
                owner._open.Remove(this);
                file.Dispose();
            }
        }
    }
}
