using System.Net;
using System.Net.Security;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Client;

/// <summary>Runs a <see cref="GssapiClient"/> without blocking the caller while it asks for a ticket.</summary>
internal sealed class KerberosExchange : ISaslExchange, IDisposable
{
    private readonly GssapiClient _client;
    private readonly SaslExchange _exchange;
    private Task _begun = Task.CompletedTask;

    public KerberosExchange(string service, string host, NetworkCredential? credential)
    {
        _client = new GssapiClient(new NegotiateContext($"{service}/{host}", credential));
        _exchange = new SaslExchange(_client);
    }

    public async ValueTask<byte[]> BeginAsync(CancellationToken cancellation)
    {
        // The library blocks while it asks for a ticket, and cannot be interrupted.
        Task<byte[]> begun = Task.Run(
            () => _exchange.BeginAsync(CancellationToken.None).AsTask(), CancellationToken.None);
        _begun = begun;
        return await begun.WaitAsync(cancellation).ConfigureAwait(false);
    }

    public byte[]? Next(ReadOnlySpan<byte> challenge) => _exchange.Next(challenge);

    // The library may still use the context.
    public void Dispose() => _ = _begun.ContinueWith(
        begun =>
        {
            // Marks it as observed: nobody may wait for the ticket any more.
            _ = begun.Exception;
            _client.Dispose();
        },
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    /// <summary>What to throw for a status that does not let the exchange go on.</summary>
    internal static KafkaException Refusal(NegotiateAuthenticationStatusCode status, string? target) =>
        status == NegotiateAuthenticationStatusCode.GenericFailure
            // The next attempt may succeed.
            ? new KafkaException(
                ErrorCode.NetworkException,
                $"Kerberos: no ticket for {target}; does the Kerberos server answer, and does it know this name?")
            : new KafkaException(
                ErrorCode.SaslAuthenticationFailed,
                $"Kerberos: {status}; is there a valid ticket (kinit) or a keytab in KRB5_CLIENT_KTNAME?");
}
