using Barnabas.Kernel;
using Microsoft.Win32.SafeHandles;

namespace Barnabas.Platform;

/// <summary>
/// An open-file-description lock on a whole file. Unlike a classic record lock it also excludes a second lock in the
/// same process, and unlike <c>flock</c> it conflicts with the record lock that Apache Kafka's JVM takes on the same
/// file.
/// </summary>
internal sealed class DirectoryLock : IDirectoryLock
{
    private const int SetDescriptionLock = 37;
    private const short Exclusive = 1;
    private const short Unlocked = 2;

    private readonly SafeFileHandle _file;
    private readonly string _path;
    private int _isDisposed;

    private DirectoryLock(SafeFileHandle file, string path)
    {
        _file = file;
        _path = path;
    }

    /// <summary>Null if the file is locked already; then it is closed.</summary>
    public static unsafe DirectoryLock? TryTake(SafeFileHandle file, string path)
    {
        FileLock wholeFile = new() { Type = Exclusive };
        if (Libc.SetLock(file, SetDescriptionLock, &wholeFile) == 0)
        {
            return new DirectoryLock(file, path);
        }

        int error = Errno.Last;
        file.Dispose();
        return error is Errno.TryAgain or Errno.AccessDenied
            ? null
            : throw DiskFailure.FromErrno(error, "locking", path);
    }

    // Since Linux 5.8, syncfs reports write errors that occurred after the descriptor was opened. This one was opened
    // before the first write.
    public void SyncAll()
    {
        if (Libc.SyncFileSystem(_file) < 0)
        {
            throw DiskFailure.FromErrno(Errno.Last, "syncfs", _path);
        }
    }

    // Closing the file is not enough while a child process that is just starting has a copy of the descriptor.
    public unsafe void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            FileLock wholeFile = new() { Type = Unlocked };
            _ = Libc.SetLock(_file, SetDescriptionLock, &wholeFile);
            _file.Dispose();
        }
    }
}
