using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// TLS for the connections of one listener, or for outgoing connections of one kind. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITlsEndpoint : ITlsConnector
{
    /// <summary>
    /// Returns the acceptor to pass to <see cref="INetwork.Listen"/>. <paramref name="acceptor"/> gets each connection
    /// at once, so that its limits apply before the handshake; <see cref="IConnectionHandler.OnSecured"/> follows.
    /// </summary>
    IConnectionAcceptor Secure(IConnectionAcceptor acceptor);

    /// <summary>Uses other parameters for new connections; existing ones are not affected.</summary>
    /// <exception cref="TlsException">The parameters cannot be used. The former ones stay in use.</exception>
    void Update(TlsParameters parameters);
}
