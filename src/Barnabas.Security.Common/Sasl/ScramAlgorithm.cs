using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;

namespace Barnabas.Security;

/// <summary>The computations of SCRAM (RFC 5802) with one hash function.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScramAlgorithm
{
    /// <summary>The least number of iterations of a credential (RFC 7677).</summary>
    public const int IterationsMin = 4096;

    /// <summary>The most that Apache Kafka stores.</summary>
    public const int IterationsMax = 16_384;

    private readonly HashAlgorithmName _hash;

    private ScramAlgorithm(string name, sbyte code, HashAlgorithmName hash, int hashBytes) =>
        (Name, Code, _hash, HashBytes) = (name, code, hash, hashBytes);

    public static ScramAlgorithm Sha256 { get; } =
        new(SaslMechanisms.ScramSha256, 1, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);

    public static ScramAlgorithm Sha512 { get; } =
        new(SaslMechanisms.ScramSha512, 2, HashAlgorithmName.SHA512, SHA512.HashSizeInBytes);

    /// <summary>The name of the mechanism.</summary>
    public string Name { get; }

    /// <summary>The number of the mechanism in requests and metadata records.</summary>
    public sbyte Code { get; }

    public int HashBytes { get; }

    public static ScramAlgorithm? Find(string name) =>
        name == Sha256.Name ? Sha256 : name == Sha512.Name ? Sha512 : null;

    public static ScramAlgorithm? Find(sbyte code) =>
        code == Sha256.Code ? Sha256 : code == Sha512.Code ? Sha512 : null;

    /// <summary>Takes milliseconds. As in Apache Kafka, the password is not normalized.</summary>
    public byte[] SaltPassword(string password, ReadOnlySpan<byte> salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(Encoding.UTF8.GetBytes(password), salt, iterations, _hash, HashBytes);

    /// <summary>The key with which the server verifies a proof.</summary>
    public byte[] StoredKey(ReadOnlySpan<byte> saltedPassword) => Hash(ClientKey(saltedPassword));

    /// <summary>The key with which the server proves that it knows the credential.</summary>
    public byte[] ServerKey(ReadOnlySpan<byte> saltedPassword) => Sign(saltedPassword, "Server Key"u8);

    public byte[] Sign(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data) =>
        CryptographicOperations.HmacData(_hash, key, data);

    /// <summary>The client's proof for the messages of an exchange.</summary>
    public byte[] Prove(ReadOnlySpan<byte> saltedPassword, ReadOnlySpan<byte> messages) =>
        Xor(Sign(StoredKey(saltedPassword), messages), ClientKey(saltedPassword));

    /// <summary>Checks the result of <see cref="Prove"/>, in constant time.</summary>
    public bool Verify(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> messages, ReadOnlySpan<byte> proof) =>
        proof.Length == HashBytes
        && CryptographicOperations.FixedTimeEquals(Hash(Xor(Sign(storedKey, messages), proof)), storedKey);

    private static byte[] Xor(byte[] target, ReadOnlySpan<byte> other)
    {
        for (int i = 0; i < target.Length; i++)
        {
            target[i] ^= other[i];
        }

        return target;
    }

    private byte[] ClientKey(ReadOnlySpan<byte> saltedPassword) => Sign(saltedPassword, "Client Key"u8);

    private byte[] Hash(ReadOnlySpan<byte> data) => CryptographicOperations.HashData(_hash, data);
}
