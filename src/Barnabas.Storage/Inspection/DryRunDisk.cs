using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Reads from a disk and keeps all changes in memory, so that code which writes can be tried on directories that
/// another process is using. It takes no locks. A file keeps the length that it had when it was first opened. One
/// user at a time.
/// </summary>
public sealed class DryRunDisk(IDisk disk) : IDisk, IDisposable
{
    /// <summary>The disk is full when so much was written.</summary>
    public const long WrittenBytesMax = 256 << 20;

    private const int PageBytes = 4096;

    /// <summary>What replaces a path and everything below it; null if it was deleted.</summary>
    private readonly Dictionary<string, Entry?> _entries = new(StringComparer.Ordinal);

    private readonly List<IDiskFile> _opened = [];
    private long _writtenBytes;

    public string BootId => disk.BootId;

    public int OpenFilesMax => disk.OpenFilesMax;

    public IDiskFile Open(string path, FileOpening opening)
    {
        Content? content = opening == FileOpening.CreateOrTruncate ? null : Find(path)?.Content;
        bool mustExist = opening is FileOpening.Read or FileOpening.ReadWrite;
        if (content is null && opening != FileOpening.CreateOrTruncate && Find(path)?.Source is { } source
            && (mustExist || disk.FileExists(source)))
        {
            _opened.Add(disk.Open(source, FileOpening.Read));
            content = new Content(this, _opened[^1]);
        }

        content ??= mustExist ? throw NotFound(path) : new Content(this, null);
        _entries[Normal(path)] = new Entry(content.SourcePath, content);
        return new OpenFile(path, content);
    }

    public bool IsPermitted(string path, FileOpening opening) =>
        Find(path)?.Source is not { } source || disk.IsPermitted(source, opening);

    public bool FileExists(string path) =>
        Find(path) is { } entry && (entry.Content is not null || (entry.Source is { } real && disk.FileExists(real)));

    public bool DirectoryExists(string path) =>
        Find(path) is { Content: null } entry && (entry.Source is null || disk.DirectoryExists(entry.Source));

    public long LastModifiedMs(string path) =>
        (Find(path) ?? throw NotFound(path)).Source is { } source ? disk.LastModifiedMs(source) : 0;

    public void CreateDirectory(string path)
    {
        if (FileExists(path))
        {
            throw new DiskException(DiskError.Failed, path, "creating directory: it is a file");
        }

        if (!DirectoryExists(path))
        {
            CreateDirectory(Path.GetDirectoryName(Normal(path))!);
            _entries[Normal(path)] = new Entry(null, null);
        }
    }

    public void DeleteFile(string path) => _entries[Normal(path)] = null;

    public void DeleteDirectory(string path)
    {
        Array.ForEach(Below(Normal(path)), below => _entries.Remove(below));
        DeleteFile(path);
    }

    public void Rename(string from, string to)
    {
        (from, to) = (Normal(from), Normal(to));
        Entry moved = FileExists(from) || DirectoryExists(from) ? Find(from)! : throw NotFound(from);
        DeleteDirectory(to);
        Array.ForEach(Below(from), below => _entries[to + below[from.Length..]] = _entries[below]);
        DeleteDirectory(from);
        _entries[to] = moved;
    }

    public void SyncDirectory(string path)
    {
    }

    public IReadOnlyList<string> List(string path)
    {
        Entry directory = Find(path) ?? throw NotFound(path);
        SortedSet<string> names = new(directory.Source is { } source ? disk.List(source) : [], StringComparer.Ordinal);
        foreach (string child in Below(Normal(path)).Where(item => Path.GetDirectoryName(item) == Normal(path)))
        {
            _ = _entries[child] is null ? names.Remove(Path.GetFileName(child)) : names.Add(Path.GetFileName(child));
        }

        return [.. names];
    }

    public long FreeBytes(string path) => Find(path)?.Source is { } source ? disk.FreeBytes(source) : WrittenBytesMax;

    public long TotalBytes(string path) => Find(path)?.Source is { } source ? disk.TotalBytes(source) : WrittenBytesMax;

    public IDirectoryLock? TryLock(string path) => new NoLock();

    public void Dispose() => _opened.ForEach(static file => file.Dispose());

    private static string Normal(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    private static DiskException NotFound(string path) => new(DiskError.NotFound, path, "No such file or directory");

    private string[] Below(string path) =>
        [.. _entries.Keys.Where(key => key.StartsWith(path + Path.DirectorySeparatorChar, StringComparison.Ordinal))];

    /// <summary>Null if it does not exist. Whether the source of the result exists is not checked.</summary>
    private Entry? Find(string path)
    {
        path = Normal(path);
        for (string? above = path; above is not null; above = Path.GetDirectoryName(above))
        {
            if (_entries.TryGetValue(above, out Entry? entry))
            {
                return above == path ? entry
                    : entry is { Content: null, Source: { } source } ? new Entry(source + path[above.Length..], null)
                    : null;
            }
        }

        return new Entry(path, null);
    }

    /// <param name="Source">Its path on the real disk; null if it is new.</param>
    /// <param name="Content">Null for a directory, and for a file that was not opened.</param>
    private sealed record Entry(string? Source, Content? Content);

    /// <summary>The pages that were written, over what is left of the real file.</summary>
    private sealed class Content(DryRunDisk owner, IDiskFile? source)
    {
        private readonly Dictionary<long, byte[]> _pages = [];
        private long _sourceLength = source?.Length ?? 0;
        private long? _length;

        public string? SourcePath => source?.Path;

        public long Length => _length ?? _sourceLength;

        public bool IsResident(long position, int count) => source?.IsResident(position, count) ?? true;

        public int Read(Span<byte> destination, long position)
        {
            destination = destination[..(int)Math.Clamp(Length - position, 0, destination.Length)];
            destination.Clear();
            source?.Read(destination[..(int)Math.Clamp(_sourceLength - position, 0, destination.Length)], position);
            for (int done = 0, count; done < destination.Length; done += count)
            {
                (long page, long start) = Math.DivRem(position + done, PageBytes);
                count = Math.Min(destination.Length - done, PageBytes - (int)start);
                _pages.GetValueOrDefault(page)?.AsSpan((int)start, count).CopyTo(destination[done..]);
            }

            return destination.Length;
        }

        public void Write(ReadOnlySpan<byte> bytes, long position)
        {
            for (int done = 0, count; done < bytes.Length; done += count)
            {
                (long page, long start) = Math.DivRem(position + done, PageBytes);
                count = Math.Min(bytes.Length - done, PageBytes - (int)start);
                bytes.Slice(done, count).CopyTo(PageOf(page).AsSpan((int)start));
                _length = Math.Max(Length, position + done + count);
            }
        }

        public void SetLength(long length)
        {
            (_length, _sourceLength) = (length, Math.Min(_sourceLength, length));
            foreach ((long page, byte[] bytes) in _pages)
            {
                bytes.AsSpan((int)Math.Clamp(length - (page * PageBytes), 0, PageBytes)).Clear();
            }
        }

        private byte[] PageOf(long page)
        {
            if (!_pages.TryGetValue(page, out byte[]? bytes))
            {
                if ((owner._writtenBytes += PageBytes) > WrittenBytesMax)
                {
                    throw new DiskException(DiskError.NoSpace, SourcePath ?? "", "Too many changes for a dry run");
                }

                bytes = new byte[PageBytes];
                Read(bytes, page * PageBytes);
                _pages.Add(page, bytes);
            }

            return bytes;
        }
    }

    private sealed class OpenFile(string path, Content content) : IDiskFile
    {
        public string Path => path;

        public long Length => content.Length;

        public int Read(Span<byte> destination, long position) => content.Read(destination, position);

        public void Write(ReadOnlySpan<byte> source, long position) => content.Write(source, position);

        public void SetLength(long length) => content.SetLength(length);

        public bool IsResident(long position, int count) => content.IsResident(position, count);

        public void Reserve(long length)
        {
        }

        public void Sync()
        {
        }

        public void WriteOut()
        {
        }

        public void Dispose()
        {
        }
    }

    private sealed class NoLock : IDirectoryLock
    {
        public void SyncAll()
        {
        }

        public void Dispose()
        {
        }
    }
}
