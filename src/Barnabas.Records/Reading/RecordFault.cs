using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>Why reading the records of a batch failed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum RecordFault : byte
{
    None,

    /// <summary>The record count is negative.</summary>
    BadCount,

    /// <summary>The batch ends before its last record does.</summary>
    PrematureEnd,

    /// <summary>
    /// A record is malformed: a length beyond its end, a negative number of headers, a header without key.
    /// </summary>
    BadStructure,

    /// <summary>There are bytes after the last record.</summary>
    TrailingBytes,

    /// <summary>A checksum within a compressed message set of magic 0 or 1 is wrong.</summary>
    BadChecksum,

    /// <summary>The codec is undefined or not available on this node.</summary>
    UnknownCodec,

    /// <summary>The compressed data is corrupt.</summary>
    BadCompression,

    /// <summary>The batch exceeds the <see cref="DecompressionLimit"/>.</summary>
    LimitExceeded,
}
