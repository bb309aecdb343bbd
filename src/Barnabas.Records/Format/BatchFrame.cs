using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>The result of examining the first bytes of a batch.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum BatchFrame : byte
{
    /// <summary>The batch is complete.</summary>
    Whole,

    /// <summary>The buffer ends before the batch does, or before its length and magic can be read.</summary>
    Partial,

    /// <summary>The length is less than the minimum for its magic. The next batch cannot be located.</summary>
    BadLength,

    /// <summary>The magic is not 0, 1 or 2. Nothing after it can be trusted.</summary>
    BadMagic,
}
