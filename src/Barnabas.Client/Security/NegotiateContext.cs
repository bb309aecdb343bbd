using System.Buffers;
using System.Net;
using System.Net.Security;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The Kerberos library of the operating system, through .NET. Throws <see cref="KafkaException"/>.</summary>
internal sealed class NegotiateContext(string target, NetworkCredential? credential) : IKerberosContext
{
    private readonly NegotiateAuthentication _context = new(new NegotiateAuthenticationClientOptions
    {
        Package = "Kerberos",
        TargetName = target,
        Credential = credential ?? CredentialCache.DefaultNetworkCredentials,
        RequiredProtectionLevel = ProtectionLevel.Sign,
        RequireMutualAuthentication = true,
    });

    /// <summary>Null if any principal will do.</summary>
    public TicketCacheCheck? Identity { get; init; }

    public bool IsEstablished => _context.IsAuthenticated;

    public string PeerName => target;

    public byte[] Advance(ReadOnlySpan<byte> token)
    {
        byte[]? message = _context.GetOutgoingBlob(token, out NegotiateAuthenticationStatusCode status);
        Check(status);
        if (token.IsEmpty)
        {
            // Only now, because the library fills an empty cache from the keytab. Nothing has been sent yet.
            Identity?.Run();
        }

        return message ?? [];
    }

    public byte[] Wrap(ReadOnlySpan<byte> message)
    {
        ArrayBufferWriter<byte> token = new();
        Check(_context.Wrap(message, token, requestEncryption: false, out _));
        return token.WrittenSpan.ToArray();
    }

    public byte[] Unwrap(ReadOnlySpan<byte> token)
    {
        ArrayBufferWriter<byte> message = new();
        Check(_context.Unwrap(token, message, out _));
        return message.WrittenSpan.ToArray();
    }

    public void Dispose() => _context.Dispose();

    private void Check(NegotiateAuthenticationStatusCode status)
    {
        if (status is not (NegotiateAuthenticationStatusCode.Completed
            or NegotiateAuthenticationStatusCode.ContinueNeeded))
        {
            throw KerberosExchange.Refusal(status, target);
        }
    }
}
