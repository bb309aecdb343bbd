using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>Reports the path and the size of each read and write.</summary>
internal sealed class WatchedDisk(IDisk disk) : IDisk
{
    public Action<string, int>? OnRead { get; set; }

    public Action<string, int>? OnWrite { get; set; }

    public string BootId => disk.BootId;

    public IDiskFile Open(string path, FileOpening opening) => new WatchedFile(this, disk.Open(path, opening));

    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public long LastModifiedMs(string path) => disk.LastModifiedMs(path);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public void DeleteFile(string path) => disk.DeleteFile(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void SyncDirectory(string path) => disk.SyncDirectory(path);

    public IReadOnlyList<string> List(string path) => disk.List(path);

    public long FreeBytes(string path) => disk.FreeBytes(path);

    public long TotalBytes(string path) => disk.TotalBytes(path);

    public IDirectoryLock? TryLock(string path) => disk.TryLock(path);

    private sealed class WatchedFile(WatchedDisk disk, IDiskFile file) : IDiskFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> destination, long position)
        {
            int count = file.Read(destination, position);
            disk.OnRead?.Invoke(Path, count);
            return count;
        }

        public void Write(ReadOnlySpan<byte> source, long position)
        {
            disk.OnWrite?.Invoke(Path, source.Length);
            file.Write(source, position);
        }

        public void SetLength(long length) => file.SetLength(length);

        public void Reserve(long length) => file.Reserve(length);

        public void Sync() => file.Sync();

        public void WriteOut() => file.WriteOut();

        public bool IsResident(long position, int count) => file.IsResident(position, count);

        public void Dispose() => file.Dispose();
    }
}
