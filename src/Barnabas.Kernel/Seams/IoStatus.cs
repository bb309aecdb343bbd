using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>How a non-blocking call on a connection ended.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum IoStatus
{
    /// <summary>Bytes were moved, perhaps fewer than asked.</summary>
    Done,

    /// <summary>Nothing can be moved now; a notification follows when it can.</summary>
    WouldBlock,

    /// <summary>The peer closed the connection, or it broke.</summary>
    Closed,
}
