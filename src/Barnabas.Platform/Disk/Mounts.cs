namespace Barnabas.Platform;

/// <summary>How file systems are mounted on Linux.</summary>
public static class Mounts
{
    // AT_FDCWD and W_OK.
    private const int CurrentDirectory = -100;
    private const int MayWrite = 2;

    /// <summary>True if the path exists and only its mount keeps this process from writing to it.</summary>
    public static bool IsReadOnly(string path) =>
        Libc.CheckAccess(CurrentDirectory, path, MayWrite, 0) < 0 && Errno.Last == Errno.ReadOnlyFileSystem;
}
