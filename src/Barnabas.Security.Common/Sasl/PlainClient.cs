using System.ComponentModel;
using System.Text;

namespace Barnabas.Security;

/// <summary>PLAIN (RFC 4616): a single message with user name and password.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PlainClient(string user, string password) : ISaslClient
{
    public byte[] Begin() => Encoding.UTF8.GetBytes($"\0{user}\0{password}");

    public byte[]? Respond(ReadOnlySpan<byte> challenge) => null;
}
