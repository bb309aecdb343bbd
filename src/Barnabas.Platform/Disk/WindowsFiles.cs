using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Barnabas.Platform;

/// <summary>The paths, errors and directory handles of Windows.</summary>
internal static partial class WindowsFiles
{
    public const int TooManyOpen = Win32Error | 4;
    public const int AccessDenied = Win32Error | 5;
    public const int WriteProtected = Win32Error | 19;
    public const int SharingViolation = Win32Error | 32;
    public const int HandleDiskFull = Win32Error | 39;
    public const int DiskFull = Win32Error | 112;
    public const int DirectoryNotEmpty = Win32Error | 145;
    public const int QuotaExceeded = Win32Error | 1295;

    private const int Win32Error = unchecked((int)0x8007_0000);
    private const int InvalidFunction = Win32Error | 1;
    private const int NotSupported = Win32Error | 50;
    private const uint GenericWrite = 0x4000_0000;
    private const uint BackupSemantics = 0x0200_0000;

    /// <summary>A path without a limit on its length, in which <c>con.orders-0</c> is not the console.</summary>
    public static string Extend(string path)
    {
        // Only the last name of a path is taken for a device.
        string full = Path.GetDirectoryName(Path.GetFullPath(Path.Join(path.Replace('/', '\\'), "_")))!;
        return full switch
        {
            ['\\', '\\', '?' or '.', '\\', ..] => full,
            ['\\', '\\', .. var share] => $@"\\?\UNC\{share}",
            _ => $@"\\?\{full}",
        };
    }

    /// <summary>True for what a virus scanner or an indexer causes while it has a file open.</summary>
    public static bool MayBeInUse(Exception failure) =>
        failure.HResult is AccessDenied or SharingViolation or DirectoryNotEmpty;

    /// <summary>
    /// Fails for a file that is open only for reading, where <see cref="RandomAccess.FlushToDisk"/> does nothing.
    /// </summary>
    public static void Sync(SafeFileHandle file, string path)
    {
        if (FlushFileBuffers(file) == 0)
        {
            int error = Marshal.GetLastPInvokeError();
            throw DiskFailure.FromException(
                new IOException(Marshal.GetPInvokeErrorMessage(error), Win32Error | error), "sync", path);
        }
    }

    /// <summary>Does nothing on file systems that cannot do it, or without the right to write there.</summary>
    public static void SyncDirectory(string path)
    {
        using SafeFileHandle directory = CreateFile(
            path, GenericWrite, FileShare.ReadWrite | FileShare.Delete, 0, FileMode.Open, BackupSemantics, 0);
        if ((directory.IsInvalid || FlushFileBuffers(directory) == 0)
            && Marshal.GetHRForLastWin32Error() is not (AccessDenied or InvalidFunction or NotSupported) and var error)
        {
            string message = Marshal.GetLastPInvokeErrorMessage();
            throw Directory.Exists(path) ? new IOException(message, error) : new DirectoryNotFoundException(message);
        }
    }

    [LibraryImport(
        "kernel32", EntryPoint = "CreateFileW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial SafeFileHandle CreateFile(
        string path, uint access, FileShare share, nint security, FileMode mode, uint flags, nint template);

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial int FlushFileBuffers(SafeFileHandle file);
}
