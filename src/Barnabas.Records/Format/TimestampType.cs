using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>Whether the timestamps of a batch were set by its producer or by the leader (KIP-32).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum TimestampType : byte
{
    CreateTime = 0,

    /// <summary>All records have the maximum timestamp of the batch; their deltas are ignored.</summary>
    LogAppendTime = 1,
}
