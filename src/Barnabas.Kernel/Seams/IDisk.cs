using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// Files and directories. All calls block and throw <see cref="DiskException"/> on failure. A new or renamed name is
/// durable only after <see cref="SyncDirectory"/> of the directory that holds it. Paths are absolute. From any thread.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IDisk
{
    /// <summary>
    /// Identifies the current boot of the machine. While it is unchanged, everything that was written can be read,
    /// synced or not. Empty if unknown; then unsynced data must not be trusted after a restart.
    /// </summary>
    string BootId => "";

    /// <summary>How many files and connections the process may have open.</summary>
    int OpenFilesMax => int.MaxValue;

    IDiskFile Open(string path, FileOpening opening);

    /// <summary>
    /// Creates an empty file that belongs to the owner and the group of its directory, so that a node can open it that
    /// runs as another user. If that is not permitted, there is no file. Where files have no owner, it just creates it.
    /// </summary>
    void CreateForOwner(string path)
    {
        using IDiskFile file = Open(path, FileOpening.CreateOrKeep);
    }

    /// <summary>
    /// False if the owner and the mode of a file keep this process from opening it in this way; for a directory, from
    /// listing it or changing its names. True if that is unknown, and for other failures, which the access reports.
    /// </summary>
    bool IsPermitted(string path, FileOpening opening) => true;

    bool FileExists(string path);

    bool DirectoryExists(string path);

    /// <summary>When a file was last written, in milliseconds since 1970.</summary>
    long LastModifiedMs(string path);

    /// <summary>Creates the directory and its parents; does nothing if it exists.</summary>
    void CreateDirectory(string path);

    /// <summary>
    /// Deletes a file; does nothing if it does not exist. Open files stay readable until they are disposed.
    /// </summary>
    void DeleteFile(string path);

    /// <summary>
    /// Frees the cached pages of a file or a folder of files in small steps; a deletion would do that in one long call.
    /// Changes no contents and never fails. Blocks.
    /// </summary>
    void EvictFromCache(string path)
    {
    }

    /// <summary>Deletes a directory with its contents; does nothing if it does not exist.</summary>
    void DeleteDirectory(string path);

    /// <summary>Renames a file or directory atomically, replacing an existing file of the new name.</summary>
    void Rename(string from, string to);

    /// <summary>Makes created, renamed and deleted names in this directory durable.</summary>
    void SyncDirectory(string path);

    /// <summary>The names (not paths) in a directory, in ordinal order.</summary>
    IReadOnlyList<string> List(string path);

    /// <summary>Bytes that can still be written below this path.</summary>
    long FreeBytes(string path);

    /// <summary>The size of the volume that this path is on, in bytes.</summary>
    long TotalBytes(string path);

    /// <summary>
    /// Locks a directory (Kafka's <c>.lock</c>), so that two nodes never use the same one. Null if another process
    /// holds the lock.
    /// </summary>
    IDirectoryLock? TryLock(string path);
}
