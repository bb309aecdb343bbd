using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>
/// The client side of one SASL exchange. Its methods may block or compute for milliseconds, and throw
/// <see cref="SaslException"/>. An implementation may be <see cref="IDisposable"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ISaslClient
{
    /// <summary>Returns the initial message.</summary>
    byte[] Begin();

    /// <summary>Returns the response to a message of the server; null if the exchange is complete.</summary>
    byte[]? Respond(ReadOnlySpan<byte> challenge);

    /// <summary>The server has ended the exchange with an error. Does not block.</summary>
    void OnRefused()
    {
    }
}
