using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Adds TLS to outgoing connections. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITlsConnector
{
    /// <summary>
    /// Returns the acceptor to pass to <see cref="IReactor.Connect"/>. <paramref name="acceptor"/> gets the connection
    /// after the handshake, or <see cref="IConnectionAcceptor.ConnectFailed"/> with the reason why that has failed.
    /// </summary>
    /// <param name="host">The name or address that the server's certificate must be issued for.</param>
    IConnectionAcceptor Secure(string host, IConnectionAcceptor acceptor);
}
