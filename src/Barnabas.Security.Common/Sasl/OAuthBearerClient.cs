using System.ComponentModel;
using System.Text;

namespace Barnabas.Security;

/// <summary>
/// OAUTHBEARER (RFC 7628): a single message with the token and extensions. If the server refuses it, the response
/// contains JSON.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OAuthBearerClient(string token, IReadOnlyDictionary<string, string> extensions) : ISaslClient
{
    /// <summary>Precedes each field and ends the message.</summary>
    public const char Separator = '\u0001';

    public byte[] Begin()
    {
        StringBuilder message = new("n,,");
        message.Append(Separator).Append("auth=Bearer ").Append(token);
        foreach ((string name, string value) in extensions)
        {
            message.Append(Separator).Append(name).Append('=').Append(value);
        }

        return Encoding.UTF8.GetBytes(message.Append(Separator).Append(Separator).ToString());
    }

    public byte[]? Respond(ReadOnlySpan<byte> challenge) => challenge.IsEmpty
        ? null
        : throw new SaslException($"the broker rejected the token: {Encoding.UTF8.GetString(challenge)}");
}
