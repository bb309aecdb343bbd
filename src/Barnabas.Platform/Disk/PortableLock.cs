using System.Text.RegularExpressions;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>The lock of a directory on systems without <c>syncfs</c>, where each file is synced by itself.</summary>
/// <param name="file">Holds the lock until it is disposed.</param>
internal sealed partial class PortableLock(IDisk disk, string path, IDisposable file) : IDirectoryLock
{
    public const string FileName = ".lock";

    /// <summary>Only Windows needs the right to write, so elsewhere a read-only segment is no obstacle.</summary>
    private static readonly FileOpening ForSync =
        OperatingSystem.IsWindows() ? FileOpening.ReadWrite : FileOpening.Read;

    [GeneratedRegex(@"-[0-9]+(\.[0-9a-f]+-[a-z]+)?$")]
    private static partial Regex PartitionFolder { get; }

    public void SyncAll()
    {
        foreach (string name in disk.List(path).Where(static name => name != FileName))
        {
            try
            {
                Sync($"{path}/{name}");
            }
            catch (DiskException failure) when (
                failure.Error == DiskError.NotPermitted && !PartitionFolder.IsMatch(name))
            {
                // It belongs to the system or to another program, like .Trashes or a file that an editor holds. The
                // node's own files beside the partitions are synced when they are written.
            }
        }

        disk.SyncDirectory(path);
    }

    public void Dispose() => file.Dispose();

    private void Sync(string entry)
    {
        try
        {
            if (disk.DirectoryExists(entry))
            {
                foreach (string name in disk.List(entry).Where(static name => name != FileName))
                {
                    Sync($"{entry}/{name}");
                }

                disk.SyncDirectory(entry);
            }
            else
            {
                using IDiskFile opened = disk.Open(entry, ForSync);
                opened.Sync();
            }
        }
        catch (DiskException failure) when (failure.Error == DiskError.NotFound)
        {
            // Another thread has deleted or renamed it.
        }
    }
}
