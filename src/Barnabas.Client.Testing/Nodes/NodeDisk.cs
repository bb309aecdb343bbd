using System.Collections.Concurrent;

namespace Barnabas.Client.Testing;

/// <summary>
/// The disk of one run of a node. It knows the open files and locks, which the system would release if a process were
/// killed. Thread-safe.
/// </summary>
/// <param name="syncs">False for data that need not survive a power failure.</param>
internal sealed class NodeDisk(IDisk disk, bool syncs) : IDisk
{
    private readonly ConcurrentDictionary<IDisposable, bool> _open = new();

    public string BootId => disk.BootId;

    public int OpenFilesMax => disk.OpenFilesMax;

    /// <summary>The platform's own file, which it can send without a copy.</summary>
    public static IDiskFile Unwrap(IDiskFile file) => file is OpenFile open ? open.Inner : file;

    /// <summary>To be called when the node's threads have ended.</summary>
    public void CloseAll()
    {
        foreach (IDisposable handle in _open.Keys)
        {
            Close(handle);
        }
    }

    public IDiskFile Open(string path, FileOpening opening) =>
        new OpenFile(this, Keep(disk.Open(path, opening)), syncs);

    public IDirectoryLock? TryLock(string path) =>
        disk.TryLock(path) is { } held ? new HeldLock(this, Keep(held), syncs) : null;

    public void SyncDirectory(string path)
    {
        if (syncs)
        {
            disk.SyncDirectory(path);
        }
    }

    public void CreateForOwner(string path) => disk.CreateForOwner(path);

    public bool IsPermitted(string path, FileOpening opening) => disk.IsPermitted(path, opening);

    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public long LastModifiedMs(string path) => disk.LastModifiedMs(path);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public void DeleteFile(string path) => disk.DeleteFile(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public IReadOnlyList<string> List(string path) => disk.List(path);

    public long FreeBytes(string path) => disk.FreeBytes(path);

    public long TotalBytes(string path) => disk.TotalBytes(path);

    private T Keep<T>(T handle)
        where T : IDisposable
    {
        _open[handle] = true;
        return handle;
    }

    private void Close(IDisposable handle)
    {
        if (_open.TryRemove(handle, out _))
        {
            handle.Dispose();
        }
    }

    private sealed class OpenFile(NodeDisk owner, IDiskFile file, bool syncs) : IDiskFile
    {
        public IDiskFile Inner => file;

        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> destination, long position) => file.Read(destination, position);

        public int ReadNow(Span<byte> destination, long position) => file.ReadNow(destination, position);

        public void Write(ReadOnlySpan<byte> source, long position) => file.Write(source, position);

        public void SetLength(long length) => file.SetLength(length);

        public void Reserve(long length) => file.Reserve(length);

        public void Sync()
        {
            if (syncs)
            {
                file.Sync();
            }
        }

        public void WriteOut()
        {
            if (syncs)
            {
                file.WriteOut();
            }
        }

        public bool IsResident(long position, int count) => file.IsResident(position, count);

        public void Dispose() => owner.Close(file);
    }

    private sealed class HeldLock(NodeDisk owner, IDirectoryLock held, bool syncs) : IDirectoryLock
    {
        public void SyncAll()
        {
            if (syncs)
            {
                held.SyncAll();
            }
        }

        public void Dispose() => owner.Close(held);
    }
}
