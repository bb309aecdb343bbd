using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>The type of a control record: the second number of its key.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ControlRecordType : short
{
    /// <summary>A type of a later release; readers ignore it.</summary>
    Unknown = -1,

    /// <summary>The transaction of the batch's producer is rolled back (KIP-98).</summary>
    Abort = 0,

    /// <summary>The transaction of the batch's producer is committed (KIP-98).</summary>
    Commit = 1,

    /// <summary>A quorum leader begins its epoch (KIP-595).</summary>
    LeaderChange = 2,

    /// <summary>A metadata snapshot begins (KIP-630).</summary>
    SnapshotHeader = 3,

    /// <summary>A metadata snapshot is complete (KIP-630).</summary>
    SnapshotFooter = 4,

    /// <summary>The quorum's feature level (KIP-853).</summary>
    KRaftVersion = 5,

    /// <summary>The quorum's voters (KIP-853).</summary>
    KRaftVoters = 6,
}
