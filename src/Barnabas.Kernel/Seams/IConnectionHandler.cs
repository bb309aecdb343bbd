using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Handles the events of a connection. Called on the connection's reactor.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IConnectionHandler
{
    /// <summary>
    /// Bytes, or the end of the stream, can be read. Level-triggered: while bytes remain, it is called again in a later
    /// turn, so a handler may read a bounded amount and return.
    /// </summary>
    void OnReadable();

    /// <summary>
    /// The TLS handshake of an accepted connection has succeeded, and <see cref="IConnection.Tls"/> is set. Called
    /// once, before the first <see cref="OnReadable"/>.
    /// </summary>
    void OnSecured()
    {
    }

    /// <summary>The send buffer has room again; see <see cref="IConnection.NotifyWhenWritable"/>.</summary>
    void OnWritable();

    /// <summary>The connection was closed, by either side. The last call: release resources here.</summary>
    void OnClosed();

    /// <summary>
    /// Asks whether the connection can be moved to another reactor. A handler that returns true has released everything
    /// that belongs to the present one (timers, memory, pending work); <see cref="OnMoved"/> or <see cref="OnClosed"/>
    /// follows on the other reactor. The default is to stay.
    /// </summary>
    bool TryLeave() => false;

    /// <summary>Called on the new reactor after <see cref="TryLeave"/>.</summary>
    void OnMoved()
    {
    }
}
