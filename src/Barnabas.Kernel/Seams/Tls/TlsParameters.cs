using System.ComponentModel;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Kernel;

/// <summary>The certificates and settings of one side of TLS connections.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TlsParameters
{
    public required bool IsServer { get; init; }

    /// <summary>The own certificate with its private key. A server must have one.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The authorities above <see cref="Certificate"/>, beginning with its issuer.</summary>
    public IReadOnlyList<X509Certificate2> Chain { get; init; } = [];

    /// <summary>The peer's chain may end at any of these; null for the authorities of the system.</summary>
    public IReadOnlyList<X509Certificate2>? Trusted { get; init; }

    public SslProtocols Protocols { get; init; } = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <summary>In the order of preference; empty for the default.</summary>
    public IReadOnlyList<TlsCipherSuite> CipherSuites { get; init; } = [];

    /// <summary>For servers.</summary>
    public TlsClientAuth ClientAuth { get; init; }

    /// <summary>For clients: the server's certificate must be issued for the requested host.</summary>
    public bool ChecksHostName { get; init; } = true;

    /// <summary>
    /// For servers: returns the user for the subject of a client's certificate, or null to refuse the client. If it is
    /// not set, certificates name no users. Called on any thread.
    /// </summary>
    public Func<X500DistinguishedName, string?>? MapUser { get; init; }
}
