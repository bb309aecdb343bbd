using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Client;

/// <summary>Runs a mechanism of Barnabas.Security and reports its errors as those of the client.</summary>
internal sealed class SaslExchange(Func<CancellationToken, ValueTask<ISaslClient>> create) : ISaslExchange
{
    private ISaslClient? _client;

    public SaslExchange(ISaslClient client)
        : this(_ => new ValueTask<ISaslClient>(client))
    {
    }

    public static KafkaException Translate(SaslException error) => new(
        error.IsRetriable ? ErrorCode.NetworkException : ErrorCode.SaslAuthenticationFailed,
        error.Message,
        inner: error.InnerException);

    public async ValueTask<byte[]> BeginAsync(CancellationToken cancellation)
    {
        _client = await create(cancellation).ConfigureAwait(false);
        return _client.Begin();
    }

    public byte[]? Next(ReadOnlySpan<byte> challenge)
    {
        try
        {
            return _client!.Respond(challenge);
        }
        catch (SaslException error)
        {
            throw Translate(error);
        }
    }
}
