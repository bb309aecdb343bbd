using System.Buffers;
using System.Net;
using System.Net.Security;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// GSSAPI (RFC 4752) with Kerberos: both sides prove themselves with tickets and then agree not to encrypt what
/// follows, which is the task of TLS. Uses the Kerberos library of the operating system.
/// </summary>
internal sealed class KerberosExchange(string service, string host, NetworkCredential? credential)
    : ISaslExchange, IDisposable
{
    // The first byte of the broker's offer has a bit for each security layer; the client answers with its choice.
    private const byte NoLayer = 1;
    private const int OfferBytes = 4;

    private readonly NegotiateAuthentication _context = new(new NegotiateAuthenticationClientOptions
    {
        Package = "Kerberos",
        TargetName = $"{service}/{host}",
        Credential = credential ?? CredentialCache.DefaultNetworkCredentials,
        RequiredProtectionLevel = ProtectionLevel.Sign,
        RequireMutualAuthentication = true,
    });
    private Task _begun = Task.CompletedTask;
    private bool _hasChosen;

    public async ValueTask<byte[]> BeginAsync(CancellationToken cancellation)
    {
        // The library blocks while it asks for a ticket, and cannot be interrupted.
        Task<byte[]> begun = Task.Run(() => Continue([]), CancellationToken.None);
        _begun = begun;
        return await begun.WaitAsync(cancellation).ConfigureAwait(false);
    }

    public byte[]? Next(ReadOnlySpan<byte> challenge)
    {
        if (!_context.IsAuthenticated)
        {
            return Continue(challenge);
        }

        if (_hasChosen)
        {
            return null;
        }

        _hasChosen = true;
        ArrayBufferWriter<byte> offer = new();
        ArrayBufferWriter<byte> choice = new();
        Check(_context.Unwrap(challenge, offer, out _));
        if (offer.WrittenCount != OfferBytes || (offer.WrittenSpan[0] & NoLayer) == 0)
        {
            throw Failed("the broker demands a security layer");
        }

        Check(_context.Wrap([NoLayer, 0, 0, 0], choice, requestEncryption: false, out _));
        return choice.WrittenSpan.ToArray();
    }

    // The library may still use the context.
    public void Dispose() => _ = _begun.ContinueWith(
        begun =>
        {
            // Marks it as observed: nobody may wait for the ticket any more.
            _ = begun.Exception;
            _context.Dispose();
        },
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private byte[] Continue(ReadOnlySpan<byte> challenge)
    {
        byte[]? message = _context.GetOutgoingBlob(challenge, out NegotiateAuthenticationStatusCode status);
        Check(status);
        return message ?? [];
    }

    /// <summary>What to throw for a status that does not let the exchange go on.</summary>
    internal static KafkaException Refusal(NegotiateAuthenticationStatusCode status, string? target) =>
        status == NegotiateAuthenticationStatusCode.GenericFailure
            // The next attempt may succeed.
            ? new KafkaException(
                ErrorCode.NetworkException,
                $"Kerberos: no ticket for {target}; does the Kerberos server answer, and does it know this name?")
            : Failed($"{status}; is there a valid ticket (kinit) or a keytab in KRB5_CLIENT_KTNAME?");

    private void Check(NegotiateAuthenticationStatusCode status)
    {
        if (status is not (NegotiateAuthenticationStatusCode.Completed
            or NegotiateAuthenticationStatusCode.ContinueNeeded))
        {
            throw Refusal(status, _context.TargetName);
        }
    }

    private static KafkaException Failed(string why) => new(ErrorCode.SaslAuthenticationFailed, $"Kerberos: {why}");
}
