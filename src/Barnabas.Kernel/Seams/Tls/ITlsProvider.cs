using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>The TLS library of the platform, as a layer above <see cref="INetwork"/>. Calls block.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITlsProvider
{
    /// <exception cref="TlsException">The library is missing, or cannot use the parameters.</exception>
    ITlsEndpoint Open(TlsEndpointOptions options, TlsParameters parameters);

    /// <summary>Performs a handshake in memory. Returns why it has failed, or null.</summary>
    /// <param name="host">What the client expects in the server's certificate, if it checks host names.</param>
    /// <exception cref="TlsException">The library is missing, or cannot use the parameters.</exception>
    TlsFailure? TryHandshake(TlsParameters client, TlsParameters server, string host);
}
