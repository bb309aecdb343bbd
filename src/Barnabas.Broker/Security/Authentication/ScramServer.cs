using System.Text;
using System.Text.RegularExpressions;

using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>The server side of SCRAM (RFC 5802), for users and for delegation tokens (KIP-48).</summary>
/// <param name="nonce">Random printable characters other than the comma.</param>
/// <param name="own">See <see cref="ScramAccounts.FindUser"/>.</param>
internal sealed partial class ScramServer(
    ScramAlgorithm algorithm, ScramAccounts accounts, string nonce, UserScramCredentialRecord? own = null) : ISaslServer
{
    /// <summary>The first message is kept until the second arrives. Real ones have about a hundred bytes.</summary>
    private const int MessageBytesMax = 16 * 1024;

    private string? _serverFirst;
    private string _header = "";
    private string _firstBare = "";
    private string _name = "";
    private string _actsFor = "";
    private string _clientNonce = "";
    private bool _isToken;

    /// <summary>Set if the salt was made up for lack of metadata, so that no proof can be right.</summary>
    private LoginFailure? _retriable;

    /// <summary>The key of a token is derived when the proof has arrived.</summary>
    public bool IsSlow => _isToken;

    public SaslOutcome Evaluate(byte[] message) =>
        message.Length > MessageBytesMax || SaslText.Decode(message) is not { } text ? SaslOutcome.Malformed()
        : _serverFirst is null ? Challenge(text)
        : Verify(text);

    private SaslOutcome Challenge(string first)
    {
        if (!FirstMessage().IsMatch(first)
            || RepeatsExtension(first)
            || !SaslText.TryReadHeader(first, out _actsFor, out int length)
            || first[length..].Split(',', 3) is not [['n', '=', .. var escaped], ['r', '=', .. var clientNonce], ..]
            || SaslText.UnescapeName(escaped) is not { Length: > 0 } name
            || clientNonce.Length == 0
            || clientNonce.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return SaslOutcome.Malformed();
        }

        (_header, _firstBare, _name, _clientNonce) = (first[..length], first[length..], name, clientNonce);
        _isToken = "true".Equals(SaslText.Attribute(_firstBare, "tokenauth"), StringComparison.OrdinalIgnoreCase);
        ScramAccount? account = _isToken ? null : accounts.FindUser(algorithm, name, own);
        UserScramCredentialRecord? credential = account?.Credential;
        _retriable = account is { Failure.IsRetriable: true } ? account.Failure : null;
        _serverFirst = $"r={clientNonce}{nonce},"
            + $"s={Convert.ToBase64String(credential?.Salt ?? accounts.SaltOf(algorithm, name))},"
            + $"i={credential?.Iterations ?? ScramAlgorithm.IterationsMin}";
        return SaslOutcome.Challenge(Encoding.UTF8.GetBytes(_serverFirst));
    }

    private SaslOutcome Verify(string final)
    {
        int proofAt = final.LastIndexOf(",p=", StringComparison.Ordinal);
        if (proofAt < 0
            || final.AsSpan(proofAt).ContainsAnyExceptInRange('!', '~')
            || final[..proofAt].Split(',', 3) is not [['c', '=', .. var binding], ['r', '=', .. var joined]]
            // franz-go repeats the header without its authorization id.
            || (binding != Convert.ToBase64String(Encoding.UTF8.GetBytes(_header)) && binding != "biws"))
        {
            return SaslOutcome.Malformed();
        }

        // librdkafka before 2.6.1 repeats its own nonce.
        if (joined != _clientNonce + nonce && joined != _clientNonce + _clientNonce + nonce)
        {
            return SaslOutcome.Fail(
                "the proof belongs to another exchange", "Check the client; somebody may be replaying its messages");
        }

        if (_retriable is not null)
        {
            return SaslOutcome.Fail(_retriable);
        }

        // Looked up again: the credential may have been removed since the challenge.
        ScramAccount account = _isToken
            ? accounts.FindToken(algorithm, _name)
            : accounts.FindUser(algorithm, _name, own);
        byte[] signed = Encoding.UTF8.GetBytes($"{_firstBare},{_serverFirst},{final[..proofAt]}");
        byte[] proof = SaslText.FromBase64(final[(proofAt + ",p=".Length)..]);
        if (!algorithm.Verify(account.Credential.StoredKey, signed, proof) || account.Principal is not { } principal)
        {
            return SaslOutcome.Fail(account.Failure);
        }

        if (_actsFor.Length > 0 && _actsFor != _name)
        {
            return SaslOutcome.Impersonation(_name);
        }

        string signature = Convert.ToBase64String(algorithm.Sign(account.Credential.ServerKey, signed));
        return SaslOutcome.Success(principal, Encoding.UTF8.GetBytes($"v={signature}"), account.ExpiresAtMs);
    }

    /// <summary>The extensions follow the two fields of the header, the name and the nonce.</summary>
    private static bool RepeatsExtension(string first) =>
        first.Split(',').Skip(4).CountBy(static field => field.Split('=')[0]).Any(static entry => entry.Value > 1);

    /// <summary>The header and the extensions that Apache Kafka accepts.</summary>
    [GeneratedRegex(@"\An,(?:a=[^,]+)?,n=[^,]+,r=[^,]+(?:,[A-Za-z]+=[\x01-\x2B\x2D-\x7F]+)*\z")]
    private static partial Regex FirstMessage();
}
