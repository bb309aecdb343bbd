using System.Security.Cryptography;
using System.Text;

using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// The server side of PLAIN (RFC 4616), with the <c>user_NAME</c> options of a JAAS configuration. It has no state, so
/// one object serves all connections.
/// </summary>
internal sealed class PlainUsers : ISaslServer
{
    private const string Prefix = "user_";
    private const string Invalid = "Authentication failed: Invalid username or password";

    private static readonly byte[] Nobody = new byte[SHA256.HashSizeInBytes];

    /// <summary>Hashes have one length, so the time of a comparison does not reveal that of the password.</summary>
    private readonly Dictionary<string, byte[]> _hashes = new(StringComparer.Ordinal);
    private readonly string _source;

    /// <param name="source">Where the entries are configured, for the log.</param>
    public PlainUsers(IEnumerable<JaasEntry> entries, string source)
    {
        _source = source;
        foreach ((string option, string password) in entries.SelectMany(static entry => entry.Options))
        {
            if (option.StartsWith(Prefix, StringComparison.Ordinal))
            {
                _hashes.TryAdd(option[Prefix.Length..], Hash(password));
            }
        }
    }

    public bool IsEmpty => _hashes.Count == 0;

    public bool IsSlow => false;

    public SaslOutcome Evaluate(byte[] message)
    {
        if (SaslText.Decode(message)?.Split('\0', 4) is not [var actsFor, var user, var password])
        {
            return SaslOutcome.Malformed();
        }

        if (user.Length == 0 || password.Length == 0)
        {
            string missing = user.Length == 0 ? "username" : "password";
            return SaslOutcome.Fail(
                $"the {missing} is empty", "Set it in the client", $"Authentication failed: {missing} not specified");
        }

        bool isKnown = _hashes.TryGetValue(user, out byte[]? expected);
        bool isRight = CryptographicOperations.FixedTimeEquals(Hash(password), expected ?? Nobody);
        if (!isKnown || !isRight)
        {
            return SaslOutcome.Fail(
                isKnown ? $"wrong password for user {LoginFailure.Quote(user)}" : "the user is unknown",
                $"Compare the client's credentials with the user_NAME options in {_source}",
                Invalid);
        }

        return actsFor.Length == 0 || actsFor == user
            ? SaslOutcome.Success(KafkaPrincipal.User(user), [])
            : SaslOutcome.Impersonation(user);
    }

    private static byte[] Hash(string password) => SHA256.HashData(Encoding.UTF8.GetBytes(password));
}
