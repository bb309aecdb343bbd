using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>How a file is opened.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum FileOpening
{
    /// <summary>Reading only; the file must exist.</summary>
    Read,

    /// <summary>Reading and writing; the file must exist.</summary>
    ReadWrite,

    /// <summary>Reading and writing; created if it does not exist, unchanged if it does.</summary>
    CreateOrKeep,

    /// <summary>Reading and writing; created if it does not exist, truncated if it does.</summary>
    CreateOrTruncate,
}
