using Barnabas.Security;

namespace Barnabas.Client;

/// <summary>Tokens of a <see cref="TokenEndpoint"/>, with the exceptions of the client. Thread-safe.</summary>
internal sealed class ClientCredentialsToken(Uri endpoint, string id, string secret, string? scope)
{
    private readonly TokenEndpoint _endpoint = new(endpoint, id, secret, scope);

    public async ValueTask<string> GetAsync(CancellationToken cancellation)
    {
        try
        {
            return await _endpoint.GetAsync(cancellation).ConfigureAwait(false);
        }
        catch (SaslException error)
        {
            throw SaslExchange.Translate(error);
        }
    }
}
