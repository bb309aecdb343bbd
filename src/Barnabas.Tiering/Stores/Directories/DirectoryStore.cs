using System.Buffers;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>
/// Objects as files below a folder that several nodes share. The folder is created only the first time: if it is
/// missing later, its file system is not mounted, and files written there would be hidden by the next mount.
/// </summary>
/// <param name="logDirectory">Where to remember across restarts that the folder has existed.</param>
public sealed class DirectoryStore(IDisk disk, IEntropy entropy, string root, string? logDirectory) : IObjectStore
{
    private const string PartialSuffix = ".partial";

    // Small enough to stay in the processor's cache between the read and the write.
    private const int BufferBytes = 256 << 10;

    // Many dirty pages would make the kernel throttle the appends of the logs too.
    private const int DirtyBytesMax = 16 << 20;

    private readonly Lock _firstUse = new();
    private RootState _root;
    private volatile bool _isDisposed;

    private enum RootState
    {
        Unknown,
        Seen,
        Marked,
    }

    public string Location => root;

    /// <inheritdoc cref="StoreSettings.MustExist"/>
    public bool MustExist { get; init; }

    // One for each folder, since the configuration may change.
    private string Marker => $".remote-store-{Crc32C.Compute(Encoding.UTF8.GetBytes(root)):x8}";

    /// <summary>Notes in the log directory of a node that the folder has existed. False if that fails.</summary>
    public bool TryMark(string directory)
    {
        try
        {
            disk.Open(Path.Join(directory, Marker), FileOpening.CreateOrKeep).Dispose();
            disk.SyncDirectory(directory);
            return true;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    public void Probe()
    {
        try
        {
            CreateRootOnce();
            RequireRoot();
        }
        catch (DiskException failure)
        {
            throw Translate(failure);
        }
    }

    public void Put(string key, ObjectContent content) => Use(key, path =>
    {
        Write(path, content);
        return true;
    });

    public bool PutIfAbsent(string key, ObjectContent content) => Use(key, path =>
    {
        using IDirectoryLock held = disk.TryLock(root)
            ?? throw new StoreException(StoreError.Throttled, $"Another writer has locked {root}.");
        if (disk.FileExists(path))
        {
            return false;
        }

        Write(path, content);
        return true;
    });

    public int Read(string key, long position, Span<byte> destination)
    {
        using IDiskFile file = Use(key, path => disk.Open(path, FileOpening.Read));
        try
        {
            return file.Read(destination, position);
        }
        catch (DiskException failure)
        {
            throw Translate(failure);
        }
    }

    public long SizeOf(string key) => Use(key, path =>
    {
        using IDiskFile file = disk.Open(path, FileOpening.Read);
        return file.Length;
    });

    public IEnumerable<string> List(string prefix) => Use(prefix, _ => Walk("", prefix).ToList());

    public void Delete(string key) => Use(key, path =>
    {
        string folder = Path.GetDirectoryName(path)!;
        if (disk.FileExists(path))
        {
            disk.DeleteFile(path);
            disk.SyncDirectory(folder);
        }

        return true;
    });

    /// <summary>Deletes what writers that crashed have left of the keys with a prefix, within one folder.</summary>
    public void DeletePartial(string prefix) => Use(prefix, path =>
    {
        string folder = Path.GetDirectoryName(path)!;
        foreach (string name in disk.DirectoryExists(folder) ? disk.List(folder) : [])
        {
            if (IsPartial(name) && name.StartsWith(Path.GetFileName(path), StringComparison.Ordinal))
            {
                disk.DeleteFile(Path.Join(folder, name));
                disk.SyncDirectory(folder);
            }
        }

        return true;
    });

    public bool Contains(string key) => Use(key, disk.FileExists);

    public void Dispose() => _isDisposed = true;

    private static bool IsPartial(string name) => name.EndsWith(PartialSuffix, StringComparison.Ordinal);

    private T Use<T>(string key, Func<string, T> call)
    {
        if (key.Split('/', '\\').Contains(".."))
        {
            throw new StoreException(StoreError.Refused, $"{key} is outside {root}.");
        }

        Probe();
        try
        {
            return call(Path.Join(root, key));
        }
        catch (DiskException failure)
        {
            Probe();
            throw Translate(failure);
        }
    }

    private StoreException Translate(DiskException failure) => new(
        failure.Error switch
        {
            DiskError.NotFound => StoreError.NotFound,
            DiskError.NotPermitted => StoreError.Refused,
            _ => StoreError.Unavailable,
        },
        $"{root}: {failure.Message}",
        failure);

    private void CreateRootOnce()
    {
        lock (_firstUse)
        {
            if (_root == RootState.Unknown)
            {
                if (!MustExist && (logDirectory is null || !disk.FileExists(Path.Join(logDirectory, Marker))))
                {
                    CreateFolder(root);
                }

                _root = RootState.Seen;
            }

            // A full local disk needs uploads most of all. The next call tries again.
            if (_root == RootState.Seen && logDirectory is not null && TryMark(logDirectory))
            {
                _root = RootState.Marked;
            }
        }
    }

    private void RequireRoot()
    {
        if (!disk.DirectoryExists(root))
        {
            throw new StoreException(
                StoreError.Unavailable,
                MustExist
                    ? $"{root} does not exist. Mount its file system, or correct rsm.config.dir."
                    : $"{root} has disappeared. Mount its file system. If it was used before that was mounted, copy "
                        + "it from below the mount point. Create it only if its data is lost.");
        }
    }

    private void CreateFolder(string path)
    {
        if (!disk.DirectoryExists(path) && Path.GetDirectoryName(path) is { } parent)
        {
            CreateFolder(parent);
            disk.CreateDirectory(path);
            disk.SyncDirectory(parent);
        }
    }

    private void Write(string path, ObjectContent content)
    {
        string folder = Path.GetDirectoryName(path)!;
        string partial = $"{path}.{Uuid.Random(entropy)}{PartialSuffix}";
        disk.CreateDirectory(folder);
        try
        {
            using (IDiskFile file = disk.Open(partial, FileOpening.CreateOrTruncate))
            {
                Copy(content, file);
                file.WriteOut();
                file.Sync();
            }

            disk.Rename(partial, path);
        }
        catch (Exception failure) when (failure is DiskException or StoreException)
        {
            disk.DeleteFile(partial);
            throw;
        }

        // Whoever created a folder may not have synced its parent.
        for (string? at = folder; at is not null; at = Path.GetDirectoryName(at))
        {
            disk.SyncDirectory(at);
            if (Path.GetRelativePath(root, at) == ".")
            {
                break;
            }
        }
    }

    private void Copy(ObjectContent content, IDiskFile file)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        for (long position = 0; position < content.Length; position += BufferBytes)
        {
            if (_isDisposed)
            {
                throw new StoreException(StoreError.Unavailable, "The node is shutting down.");
            }

            Span<byte> part = buffer.AsSpan(0, (int)Math.Min(BufferBytes, content.Length - position));
            content.Read(position, part);
            file.Write(part, position);
            if ((position + BufferBytes) % DirtyBytesMax == 0)
            {
                // The local segment serves the next reads. Its copy would only push other records out of the cache.
                file.WriteOut();
                disk.EvictFromCache(file.Path);
            }
        }

        ArrayPool<byte>.Shared.Return(buffer);
    }

    private IEnumerable<string> Walk(string folder, string prefix) => disk.List(Path.Join(root, folder.TrimEnd('/')))
        .Select(name => folder + name)
        .Where(key => key.StartsWith(prefix, StringComparison.Ordinal)
            || prefix.StartsWith(key + "/", StringComparison.Ordinal))
        .SelectMany(key => disk.DirectoryExists(Path.Join(root, key)) ? Walk(key + "/", prefix) : [key])
        .Where(key => key.Length >= prefix.Length && key != ".lock" && !IsPartial(key));
}
