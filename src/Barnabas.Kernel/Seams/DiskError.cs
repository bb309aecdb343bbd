using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>The kinds of file system errors that callers handle differently.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum DiskError
{
    /// <summary>EIO and all errors not listed here: the log directory can no longer be trusted.</summary>
    Failed,

    /// <summary>ENOSPC, EDQUOT, EFBIG: reads still work, and writes may succeed later.</summary>
    NoSpace,

    /// <summary>ENOENT.</summary>
    NotFound,

    /// <summary>EMFILE, ENFILE: too many open files.</summary>
    TooManyOpen,

    /// <summary>EROFS, EACCES, EPERM.</summary>
    NotPermitted,
}
