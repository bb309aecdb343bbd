using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>
/// How thoroughly a leader checks a compressed batch that it can store unchanged. The records of uncompressed batches
/// are always checked, which costs next to nothing.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ValidationDepth : byte
{
    /// <summary>As in Apache Kafka: every record is decompressed and checked.</summary>
    Full,

    /// <summary>
    /// The header is trusted if the checksum is correct. The following errors are then accepted and only detected by
    /// consumers: a wrong record count, malformed records, offsets out of order, corrupt compressed data, data beyond
    /// the <see cref="DecompressionLimit"/>, and individual timestamps that are out of range or above the maximum in
    /// the header. Batches for compacted topics and batches that must be recompressed are always checked in full.
    /// </summary>
    HeaderOnly,
}
