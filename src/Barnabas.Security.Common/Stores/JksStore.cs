using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;

namespace Barnabas.Security;

/// <summary>
/// Reads Java's key store format: magic number, version, number of entries, the entries, and a SHA-1 hash of the
/// password and all that. Numbers are big-endian. No length in the file allocates more than the file contains.
/// </summary>
[SuppressMessage("Security", "CA5350", Justification = "The format prescribes SHA-1.")]
internal static class JksStore
{
    private const int KeyEntry = 1;
    private const int CertificateEntry = 2;
    private const int HashBytes = SHA1.HashSizeInBytes;
    private const string KeyProtection = "1.3.6.1.4.1.42.2.17.1.1";
    private const string Damaged = "is a JKS store that is damaged or cut off";

    /// <param name="password">Null skips the check of the hash, as in Java.</param>
    public static List<JksEntry> Read(byte[] bytes, string? password)
    {
        ReadOnlySpan<byte> rest = bytes.AsSpan(sizeof(int));
        int version = ReadInt(ref rest);
        if (version is not (1 or 2))
        {
            throw new StoreException(Damaged);
        }

        List<JksEntry> entries = [];
        for (int count = ReadInt(ref rest); count > 0; count--)
        {
            entries.Add(ReadEntry(ref rest, version));
        }

        ReadOnlySpan<byte> content = bytes.AsSpan(0, bytes.Length - rest.Length);
        ReadOnlySpan<byte> hash = Take(ref rest, HashBytes);
        return password is null || CryptographicOperations.FixedTimeEquals(
            hash, SHA1.HashData([.. Encoding.BigEndianUnicode.GetBytes(password), .. "Mighty Aphrodite"u8, .. content]))
            ? entries
            : throw new StoreException("is a JKS store that has another password, or is damaged");
    }

    /// <summary>
    /// Returns the key as PKCS#8. It is stored as a salt, the key XOR a chain of hashes of password and salt, and a
    /// hash of password and key.
    /// </summary>
    public static byte[] Unprotect(byte[] protectedKey, string password)
    {
        byte[] data = DataOf(protectedKey);
        byte[] secret = Encoding.BigEndianUnicode.GetBytes(password);
        byte[] key = data[HashBytes..^HashBytes];
        byte[] mask = data[..HashBytes];
        for (int i = 0; i < key.Length; i++)
        {
            if (i % HashBytes == 0)
            {
                mask = SHA1.HashData([.. secret, .. mask]);
            }

            key[i] ^= mask[i % HashBytes];
        }

        return CryptographicOperations.FixedTimeEquals(data.AsSpan(^HashBytes), SHA1.HashData([.. secret, .. key]))
            ? key
            : throw new StoreException("contains a private key that has another password; check ssl.key.password");
    }

    private static byte[] DataOf(byte[] protectedKey)
    {
        try
        {
            AsnReader info = new AsnReader(protectedKey, AsnEncodingRules.BER).ReadSequence();
            return info.ReadSequence().ReadObjectIdentifier() == KeyProtection
                && info.ReadOctetString() is { Length: > 2 * HashBytes } data
                ? data
                : throw new StoreException(Damaged);
        }
        catch (AsnContentException)
        {
            throw new StoreException(Damaged);
        }
    }

    private static JksEntry ReadEntry(ref ReadOnlySpan<byte> rest, int version)
    {
        int kind = ReadInt(ref rest);
        if (kind is not (KeyEntry or CertificateEntry))
        {
            throw new StoreException(Damaged);
        }

        // The alias and the date.
        SkipText(ref rest);
        Take(ref rest, sizeof(long));
        byte[]? key = kind == KeyEntry ? ReadBytes(ref rest) : null;
        List<byte[]> certificates = [];
        for (int count = kind == KeyEntry ? ReadInt(ref rest) : 1; count > 0; count--)
        {
            if (version == 2)
            {
                // The type of the certificate.
                SkipText(ref rest);
            }

            certificates.Add(ReadBytes(ref rest));
        }

        return new JksEntry(key, certificates);
    }

    private static int ReadInt(ref ReadOnlySpan<byte> rest) =>
        BinaryPrimitives.ReadInt32BigEndian(Take(ref rest, sizeof(int)));

    private static byte[] ReadBytes(ref ReadOnlySpan<byte> rest)
    {
        int length = ReadInt(ref rest);
        return length > 0 ? Take(ref rest, length).ToArray() : throw new StoreException(Damaged);
    }

    private static void SkipText(ref ReadOnlySpan<byte> rest)
    {
        int length = BinaryPrimitives.ReadUInt16BigEndian(Take(ref rest, sizeof(ushort)));
        Take(ref rest, length);
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, int length)
    {
        ReadOnlySpan<byte> taken = length <= rest.Length ? rest[..length] : throw new StoreException(Damaged);
        rest = rest[length..];
        return taken;
    }
}
