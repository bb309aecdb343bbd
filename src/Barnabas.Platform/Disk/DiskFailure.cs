using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>Maps error numbers to <see cref="DiskException"/>.</summary>
internal static class DiskFailure
{
    private const int NotUnixMask = unchecked((int)0x8000_0000);

    /// <summary>EDQUOT of macOS and the BSDs.</summary>
    private const int BsdQuotaExceeded = 69;

    public static DiskException FromErrno(int error, string action, string path) =>
        new(Classify(error), path, $"{action} failed: {Errno.Text(error)}");

    /// <summary>For calls through the class library, whose exceptions contain the error number on Unix.</summary>
    public static DiskException FromException(Exception failure, string action, string path)
    {
        DiskError error = failure switch
        {
            FileNotFoundException or DirectoryNotFoundException or DriveNotFoundException => DiskError.NotFound,
            UnauthorizedAccessException => DiskError.NotPermitted,
            { HResult: WindowsFiles.DiskFull or WindowsFiles.HandleDiskFull or WindowsFiles.QuotaExceeded } =>
                DiskError.NoSpace,
            { HResult: WindowsFiles.AccessDenied or WindowsFiles.WriteProtected } => DiskError.NotPermitted,
            _ when IsLocked(failure) => DiskError.NotPermitted,
            { HResult: WindowsFiles.TooManyOpen } => DiskError.TooManyOpen,
            IOException io when (io.HResult & NotUnixMask) == 0 => Classify(io.HResult),
            _ => DiskError.Failed,
        };
        return new DiskException(error, path, $"{action} failed: {failure.Message}", failure);
    }

    public static bool IsOfFileSystem(Exception failure) => failure is IOException or UnauthorizedAccessException;

    /// <summary>Another process holds the file. On Unix, the class library calls <c>flock</c> in each open.</summary>
    public static bool IsLocked(Exception failure) =>
        failure.HResult == (OperatingSystem.IsWindows() ? WindowsFiles.SharingViolation : UnixFiles.WouldBlock);

    private static DiskError Classify(int error) => error switch
    {
        Errno.NoSpace or Errno.QuotaExceeded or Errno.FileTooBig => DiskError.NoSpace,
        BsdQuotaExceeded when !OperatingSystem.IsLinux() => DiskError.NoSpace,
        Errno.NoEntry => DiskError.NotFound,
        Errno.TooManyOpen or Errno.TooManyOpenInSystem => DiskError.TooManyOpen,
        Errno.ReadOnlyFileSystem or Errno.AccessDenied or Errno.NotPermitted => DiskError.NotPermitted,
        _ => DiskError.Failed,
    };
}
