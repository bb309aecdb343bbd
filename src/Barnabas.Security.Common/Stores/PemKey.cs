using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Barnabas.Security;

/// <summary>Imports a private key: PKCS#8, PKCS#1 or SEC 1, each also encrypted.</summary>
internal static class PemKey
{
    private const string WrongPassword =
        "contains a private key that has another password, or that does not belong to the certificate";

    /// <param name="key">An empty key of the certificate's algorithm.</param>
    public static void Import(PemBlock block, string? password, AsymmetricAlgorithm key)
    {
        bool isEncrypted = block.Label == "ENCRYPTED PRIVATE KEY" || block.Encryption is not null;
        if (isEncrypted && password is null)
        {
            throw new StoreException("contains an encrypted private key, but ssl.key.password is not set");
        }

        try
        {
            byte[] bytes = block.Encryption is var (cipher, iv)
                ? Decrypt(block.Bytes, cipher, Convert.FromHexString(iv), password!)
                : block.Bytes;
            switch (block.Label, key)
            {
                case ("PRIVATE KEY", _):
                    key.ImportPkcs8PrivateKey(bytes, out _);
                    break;
                case ("ENCRYPTED PRIVATE KEY", _):
                    key.ImportEncryptedPkcs8PrivateKey(password, bytes, out _);
                    break;
                case ("RSA PRIVATE KEY", RSA rsa):
                    rsa.ImportRSAPrivateKey(bytes, out _);
                    break;
                case ("EC PRIVATE KEY", ECDsa curve):
                    curve.ImportECPrivateKey(bytes, out _);
                    break;
                default:
                    throw new StoreException("contains a private key of another kind than that of the certificate");
            }
        }
        catch (Exception error) when (error is CryptographicException or FormatException or ArgumentException
            or PlatformNotSupportedException)
        {
            throw new StoreException(isEncrypted
                ? WrongPassword
                : "contains a private key that is damaged, or that does not belong to the certificate");
        }
    }

    /// <summary>OpenSSL's old format: the key is a chain of MD5 hashes of the password and a salt.</summary>
    [SuppressMessage("Security", "CA5350", Justification = "The format of the file prescribes it.")]
    [SuppressMessage("Security", "CA5351", Justification = "The format of the file prescribes it.")]
    private static byte[] Decrypt(byte[] bytes, string name, byte[] iv, string password)
    {
        int keyBytes = name switch
        {
            "AES-128-CBC" => 16,
            "AES-192-CBC" or "DES-EDE3-CBC" => 24,
            "AES-256-CBC" => 32,
            _ => throw new StoreException(
                $"contains a private key that is encrypted with {name}; convert it with openssl pkcs8 -topk8"),
        };
        byte[] seed = [.. Encoding.UTF8.GetBytes(password), .. iv.AsSpan(0, 8)];
        byte[] first = MD5.HashData(seed);
        byte[] derived = [.. first, .. MD5.HashData([.. first, .. seed])];
        using SymmetricAlgorithm cipher = name[0] == 'A' ? Aes.Create() : TripleDES.Create();
        cipher.Key = derived[..keyBytes];
        return cipher.DecryptCbc(bytes, iv);
    }
}
