using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Barnabas.Platform;

/// <summary>
/// Syncs on macOS, Alpine and other Unix systems. <see cref="RandomAccess.FlushToDisk"/> will not do: there, .NET 10
/// reports a failed <c>fsync</c> as a success.
/// </summary>
internal static partial class UnixFiles
{
    private const int InvalidArgument = 22;

    // F_FULLFSYNC, ENOTTY and ENOTSUP of macOS.
    private const int FullSync = 51;
    private const int NoSuchControl = 25;
    private const int NotSupportedOnMac = 45;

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
}
