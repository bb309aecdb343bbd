using System.Security.Cryptography.X509Certificates;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// The TLS state of one connection in a library. It does no I/O: it pulls from and pushes to its
/// <see cref="TlsWire"/>, and only within a call. Used by one thread at a time.
/// </summary>
internal interface ITlsEngine : IDisposable
{
    /// <summary>What <see cref="Read"/> returns at the end of the stream, and after a failure.</summary>
    const int Ended = -1;

    /// <summary>Null until a call has failed.</summary>
    TlsFailure? Failure { get; }

    /// <summary>After the handshake; without a user.</summary>
    TlsSession Session { get; }

    /// <summary>After the handshake; null if the peer has sent no certificate.</summary>
    X500DistinguishedName? PeerSubject { get; }

    /// <summary>False if <see cref="Read"/> certainly needs more input.</summary>
    bool MayRead { get; }

    /// <summary>Continues the handshake with all input. True if it has succeeded.</summary>
    bool Handshake();

    /// <summary>Returns the number of decrypted bytes; 0 if it has taken all input and needs more.</summary>
    int Read(Span<byte> destination);

    /// <summary>Encrypts all bytes, unless it fails.</summary>
    bool TryWrite(ReadOnlySpan<byte> source);

    /// <summary>Writes the alert that ends the stream.</summary>
    void Shutdown();
}
