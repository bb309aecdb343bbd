using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>A file system call failed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DiskException(DiskError error, string path, string message, Exception? inner = null)
    : Exception($"{message} ({path})", inner)
{
    public DiskError Error { get; } = error;

    public string Path { get; } = path;

    /// <summary>The error is transient: a full disk or too many open files. The same call may succeed later.</summary>
    public bool IsTransient => Error is DiskError.NoSpace or DiskError.TooManyOpen;
}
