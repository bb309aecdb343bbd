using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>Who appends. Determines what is checked.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AppendOrigin : byte
{
    /// <summary>A producer: everything is checked.</summary>
    Client,

    /// <summary>A coordinator of this node: records of its own topic, and transaction markers.</summary>
    Coordinator,

    /// <summary>The partition's leader, by a fetch of this follower: batches are appended unchanged.</summary>
    Replication,

    /// <summary>The leader of the metadata quorum, which sets offsets and epoch itself.</summary>
    RaftLeader,
}
