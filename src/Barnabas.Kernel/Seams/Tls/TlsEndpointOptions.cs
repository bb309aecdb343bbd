using System.ComponentModel;
using System.Net;

namespace Barnabas.Kernel;

/// <summary>What stays the same for the life of an <see cref="ITlsEndpoint"/>.</summary>
/// <param name="Name">For the names of its threads.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TlsEndpointOptions(string Name)
{
    /// <summary>A connection is closed if its handshake takes longer.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum number of unfinished handshakes; another one closes the oldest.</summary>
    public int HandshakesMax { get; init; } = 4096;

    /// <summary>Called on a reactor with the peer's address when TLS ends a connection.</summary>
    public Action<IPEndPoint, TlsFailure>? Failed { get; init; }

    /// <summary>Counts the handshakes that have succeeded.</summary>
    public Counter Handshakes { get; init; } = new();
}
