using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>The result of a TLS handshake.</summary>
/// <param name="Protocol"><c>TLSv1.2</c> or <c>TLSv1.3</c>.</param>
/// <param name="CipherSuite">The standard name, such as <c>TLS_AES_128_GCM_SHA256</c>.</param>
/// <param name="User">
/// The user that the client's verified certificate maps to (<see cref="TlsParameters.MapUser"/>); null if the client
/// has sent none, or if certificates do not name users on this listener.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TlsSession(string Protocol, string CipherSuite, string? User);
