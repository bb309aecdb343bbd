using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>A held directory lock. Released by disposing it or by the end of the process.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IDirectoryLock : IDisposable
{
    /// <summary>
    /// Makes everything below the directory durable: data, lengths and names. Cheaper than syncing many files one by
    /// one, but may also wait for what other processes write to the same file system. Blocks.
    /// </summary>
    /// <remarks>
    /// Throws <see cref="DiskException"/> if anything that was written since the lock was taken may be lost. That is
    /// final, as with <see cref="IDiskFile.Sync"/>.
    /// </remarks>
    void SyncAll();
}
