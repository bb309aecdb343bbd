using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Barnabas.Platform;

/// <summary>
/// The calls whose errors the class library hides on macOS, Alpine and other Unix systems.
/// </summary>
internal static partial class UnixFiles
{
    private const int InvalidArgument = 22;

    // F_FULLFSYNC, ENOTTY and ENOTSUP of macOS.
    private const int FullSync = 51;
    private const int NoSuchControl = 25;
    private const int NotSupportedOnMac = 45;

    // LOCK_EX and LOCK_NB.
    private const int ExclusiveNow = 2 | 4;

    /// <summary>EWOULDBLOCK.</summary>
    public static int WouldBlock => OperatingSystem.IsLinux() ? Errno.TryAgain : 35;

    /// <summary>In .NET 10, <see cref="RandomAccess.FlushToDisk"/> takes a failed <c>fsync</c> for a success.</summary>
    public static void Sync(SafeFileHandle file, string path)
    {
        if (TrySync(file) is not 0 and var error)
        {
            throw DiskFailure.FromErrno(error, "fsync", path);
        }
    }

    /// <summary>Does nothing on file systems that cannot do it.</summary>
    public static void SyncDirectory(string path)
    {
        // The class library does not open directories.
        int descriptor = Libc.Open(path, flags: 0, mode: 0);
        using SafeFileHandle directory = descriptor >= 0
            ? new(descriptor, ownsHandle: true)
            : throw DiskFailure.FromErrno(Errno.Last, "open", path);
        if (TrySync(directory) is not 0 and var error && !IsUnsupported(error))
        {
            throw DiskFailure.FromErrno(error, "fsync", path);
        }
    }

    /// <summary>
    /// The class library reports a source that it cannot examine as missing, and moves a file to another file system by
    /// a copy that it does not sync.
    /// </summary>
    public static void Rename(string from, string to)
    {
        if (Libc.Rename(from, to) < 0)
        {
            throw DiskFailure.FromErrno(Errno.Last, "rename", from);
        }
    }

    /// <summary>
    /// <see cref="FileShare.None"/> ignores a failure to lock, and does nothing with
    /// <c>System.IO.DisableFileLocking</c>.
    /// </summary>
    /// <returns>The file, or null if it is locked already.</returns>
    public static SafeFileHandle? LockOrClose(SafeFileHandle file, string path)
    {
        if (LockFile(file, ExclusiveNow) == 0)
        {
            return file;
        }

        int error = Errno.Last;
        file.Dispose();
        return error == WouldBlock ? null : throw DiskFailure.FromErrno(error, "locking", path);
    }

    /// <returns>The error number, or 0.</returns>
    private static int TrySync(SafeFileHandle file)
    {
        if (OperatingSystem.IsMacOS())
        {
            // There, fsync leaves the data in the cache of the device. Network file systems may have nothing better.
            int error = Control(file, FullSync) < 0 ? Errno.Last : 0;
            if (!IsUnsupported(error))
            {
                return error;
            }
        }

        return Libc.Sync(file) < 0 ? Errno.Last : 0;
    }

    private static bool IsUnsupported(int error) => OperatingSystem.IsLinux()
        ? error is InvalidArgument or Errno.NotSupported
        : error is InvalidArgument or NoSuchControl or NotSupportedOnMac;

    // Without a variadic argument, which Apple's arm64 would expect on the stack.
    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int LockFile(SafeFileHandle file, int operation);
}
