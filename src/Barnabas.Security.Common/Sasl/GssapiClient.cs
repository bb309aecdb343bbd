using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Security;

/// <summary>
/// GSSAPI (RFC 4752) with Kerberos: both sides prove themselves with tickets and then agree not to encrypt what
/// follows, which is the task of TLS.
/// </summary>
/// <param name="context">An initiator's context; disposed with this object. Its exceptions are passed on.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class GssapiClient(IKerberosContext context) : ISaslClient, IDisposable
{
    private bool _hasChosen;

    /// <summary>
    /// The server's offer and the client's choice: a bit for each security layer, and a maximum message size.
    /// </summary>
    public static ReadOnlySpan<byte> NoLayer => [1, 0, 0, 0];

    public byte[] Begin() => context.Advance([]);

    public byte[]? Respond(ReadOnlySpan<byte> challenge)
    {
        if (!context.IsEstablished)
        {
            return context.Advance(challenge);
        }

        if (_hasChosen)
        {
            return null;
        }

        _hasChosen = true;
        byte[] offer = context.Unwrap(challenge);
        return offer.Length == NoLayer.Length && (offer[0] & NoLayer[0]) != 0
            ? context.Wrap(NoLayer)
            : throw new SaslException("Kerberos: the broker demands a security layer");
    }

    public void Dispose() => context.Dispose();
}
