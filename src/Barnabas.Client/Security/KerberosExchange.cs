using System.Net.Security;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Client;

/// <summary>Runs a <see cref="GssapiClient"/> without blocking the caller while it asks for a ticket.</summary>
/// <param name="open">Creates the context, and may block.</param>
internal sealed class KerberosExchange(Func<IKerberosContext> open) : ISaslExchange, IDisposable
{
    private GssapiClient? _client;
    private Task _begun = Task.CompletedTask;

    public async ValueTask<byte[]> BeginAsync(CancellationToken cancellation)
    {
        // The library blocks while it asks for a ticket, and cannot be interrupted.
        Task<byte[]> begun = Task.Run(() => (_client = new GssapiClient(open())).Begin(), CancellationToken.None);
        _begun = begun;
        try
        {
            return await begun.WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (KerberosException error)
        {
            throw Translate(error);
        }
    }

    public byte[]? Next(ReadOnlySpan<byte> challenge)
    {
        try
        {
            return _client!.Respond(challenge);
        }
        catch (SaslException error)
        {
            throw SaslExchange.Translate(error);
        }
        catch (KerberosException error)
        {
            throw Translate(error);
        }
    }

    // The library may still use the context.
    public void Dispose() => _ = _begun.ContinueWith(
        begun =>
        {
            // Marks it as observed: nobody may wait for the ticket any more.
            _ = begun.Exception;
            _client?.Dispose();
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

    private static KafkaException Translate(KerberosException error) =>
        SaslExchange.Translate(new SaslException($"Kerberos: {error.Message}", isRetriable: error.IsRetriable));
}
