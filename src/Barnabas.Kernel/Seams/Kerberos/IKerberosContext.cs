using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>One side of a GSS-API security context (RFC 2743). For one thread at a time; its methods block.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IKerberosContext : IDisposable
{
    bool IsEstablished { get; }

    /// <summary>The principal of the other side, with its realm, once the context is established.</summary>
    string PeerName { get; }

    /// <summary>Takes a token of the other side and returns the next one for it; either may be empty.</summary>
    byte[] Advance(ReadOnlySpan<byte> token);

    /// <summary>Signs a message.</summary>
    byte[] Wrap(ReadOnlySpan<byte> message);

    /// <summary>Verifies what the other side has wrapped, and returns the message.</summary>
    byte[] Unwrap(ReadOnlySpan<byte> token);
}
