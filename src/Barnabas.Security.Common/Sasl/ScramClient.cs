using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Barnabas.Security;

/// <summary>
/// SCRAM (RFC 5802): client and server prove to each other that they know the password without sending it.
/// </summary>
/// <param name="nonce">Random printable characters other than the comma.</param>
/// <param name="isToken">True if user and password are the id and the HMAC of a delegation token.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScramClient(ScramAlgorithm algorithm, string user, string password, string nonce, bool isToken)
    : ISaslClient
{
    /// <summary>Limits the CPU time that a malicious server can cause.</summary>
    private const int IterationsMax = 1_000_000;

    private readonly string _firstBare =
        $"n={SaslText.EscapeName(user)},r={nonce}{(isToken ? ",tokenauth=true" : "")}";

    private byte[]? _serverSignature;
    private bool _isVerified;

    public byte[] Begin() => Encoding.UTF8.GetBytes($"n,,{_firstBare}");

    public byte[]? Respond(ReadOnlySpan<byte> challenge)
    {
        string text = Encoding.UTF8.GetString(challenge);
        if (_serverSignature is null)
        {
            return Prove(text);
        }

        _isVerified |= SaslText.Attribute(text, "v") is { } verifier
            && CryptographicOperations.FixedTimeEquals(SaslText.FromBase64(verifier), _serverSignature);
        return _isVerified
            ? null
            : throw new SaslException("SCRAM: the broker did not prove that it knows the password");
    }

    private byte[] Prove(string serverFirst)
    {
        string joined = SaslText.Attribute(serverFirst, "r") ?? "";
        if (!joined.StartsWith(nonce, StringComparison.Ordinal)
            || joined.Length == nonce.Length
            || !int.TryParse(SaslText.Attribute(serverFirst, "i"), CultureInfo.InvariantCulture, out int iterations)
            || iterations is < ScramAlgorithm.IterationsMin or > IterationsMax)
        {
            throw new SaslException(
                $"SCRAM: invalid challenge, or not {ScramAlgorithm.IterationsMin} to {IterationsMax} iterations");
        }

        byte[] salt = SaslText.FromBase64(SaslText.Attribute(serverFirst, "s") ?? "");
        byte[] salted = algorithm.SaltPassword(password, salt, iterations);
        string final = $"c=biws,r={joined}";
        byte[] signed = Encoding.UTF8.GetBytes($"{_firstBare},{serverFirst},{final}");
        _serverSignature = algorithm.Sign(algorithm.ServerKey(salted), signed);
        return Encoding.UTF8.GetBytes($"{final},p={Convert.ToBase64String(algorithm.Prove(salted, signed))}");
    }
}
