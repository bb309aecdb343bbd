using System.Security.Cryptography;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Tiering;

/// <summary>Encrypts secrets with AES-256-GCM: salt, nonce, tag and text. One caller at a time.</summary>
public sealed class BackupCipher(string password, IEntropy entropy)
{
    private const int NonceAt = 16;
    private const int TagAt = NonceAt + 12;
    private const int TextAt = TagAt + 16;
    private const int Iterations = 210_000;

    private (byte[] Salt, byte[] Key)? _derived;

    public byte[] Encrypt(IReadOnlyCollection<MessageAndVersion> records) =>
        Seal(writer => writer.WriteRecords(records));

    /// <summary>Null if they were not encrypted with this password.</summary>
    public IReadOnlyList<MessageAndVersion>? Decrypt(ReadOnlySpan<byte> box) => Open(box, BackupFormat.ReadRecords);

    public byte[] EncryptMap(IReadOnlyDictionary<string, string> map) => Seal(writer => writer.WriteMap(map));

    /// <inheritdoc cref="Decrypt"/>
    public IReadOnlyDictionary<string, string>? DecryptMap(ReadOnlySpan<byte> box) => Open(box, BackupFormat.ReadMap);

    private byte[] Seal(Action<BinaryWriter> write)
    {
        byte[] plain = BackupFormat.Encode(write);
        byte[] box = new byte[TextAt + plain.Length];
        entropy.Fill(box.AsSpan(..TagAt));
        (byte[] salt, byte[] key) = _derived ??= (box[..NonceAt], Derive(box.AsSpan(..NonceAt)));
        salt.CopyTo(box, 0);
        using AesGcm aes = new(key, TextAt - TagAt);
        aes.Encrypt(box.AsSpan(NonceAt..TagAt), plain, box.AsSpan(TextAt), box.AsSpan(TagAt..TextAt));
        return box;
    }

    private T? Open<T>(ReadOnlySpan<byte> box, Func<BinaryReader, T> read)
        where T : class
    {
        if (box.Length < TextAt)
        {
            return null;
        }

        try
        {
            byte[] plain = new byte[box.Length - TextAt];
            using AesGcm aes = new(Derive(box[..NonceAt]), TextAt - TagAt);
            aes.Decrypt(box[NonceAt..TagAt], box[TextAt..], box[TagAt..TextAt], plain);
            return BackupFormat.Decode(plain, "The list of secrets", read);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private byte[] Derive(ReadOnlySpan<byte> salt) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, Iterations, HashAlgorithmName.SHA512, outputLength: 32);
}
