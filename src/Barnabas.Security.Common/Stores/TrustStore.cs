using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Security;

/// <summary>
/// Reads trusted certificates from PEM, DER, PKCS#12 or JKS. May return none. Throws <see cref="StoreException"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TrustStore
{
    public static X509Certificate2Collection Read(byte[] bytes, string? password) => StoreFile.FormatOf(bytes) switch
    {
        StoreFormat.Pem => FromPem(StoreFile.TextOf(bytes)),
        StoreFormat.Der => [StoreFile.Certificate(bytes)],
        StoreFormat.Pkcs12 => FromPkcs12(bytes, password),
        // As in Java, the certificate of a key is trusted, but not the rest of its chain.
        _ => [.. JksStore.Read(bytes, password)
            .SelectMany(static entry => entry.Certificates.Take(1))
            .Select(static der => StoreFile.Certificate(der))],
    };

    public static X509Certificate2Collection FromPem(string text) =>
    [
        .. PemBlock.Parse(text)
            .Where(static block => block.IsCertificate)
            .Select(static block => StoreFile.Certificate(block.Bytes)),
    ];

    /// <summary>True for PEM text with several certificates, of which Apache Kafka may skip some.</summary>
    public static bool IsAmbiguous(byte[] bytes) => StoreFile.FormatOf(bytes) == StoreFormat.Pem
        && PemBlock.Parse(StoreFile.TextOf(bytes)).FindAll(static block => block.IsCertificate) is { Count: > 1 } blocks
        && !blocks.TrueForAll(static block => block.IsSeparate);

    /// <summary>True for a PKCS#12 store in which Java trusts nothing. Call <see cref="Read"/> first.</summary>
    public static bool IsUnmarked(byte[] bytes, string? password) =>
        StoreFile.FormatOf(bytes) == StoreFormat.Pkcs12 && Pkcs12Entries.IsUnmarked(bytes, password);

    /// <summary>Reads a file, or the files of a directory that contain certificates.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static X509Certificate2Collection ReadPath(string path, string? password)
    {
        if (!Directory.Exists(path))
        {
            return Read(StoreFile.Read(path), password);
        }

        List<X509Certificate2> found = [];
        foreach (string file in Directory.EnumerateFiles(path))
        {
            try
            {
                found.AddRange(Read(StoreFile.Read(file), password));
            }
            catch (Exception error) when (error is StoreException or IOException or UnauthorizedAccessException)
            {
                // Such directories also hold keys, revocation lists and dead links.
            }
        }

        // OpenSSL has a second name for each file.
        return [.. found.DistinctBy(static certificate => certificate.GetCertHashString(HashAlgorithmName.SHA256))];
    }

    private static X509Certificate2Collection FromPkcs12(byte[] bytes, string? password)
    {
        // This checks the password and the limits, but does not distinguish trusted certificates from others.
        foreach (X509Certificate2 certificate in StoreFile.Pkcs12(bytes, password, withKeys: false))
        {
            certificate.Dispose();
        }

        return [.. Pkcs12Entries.Trusted(bytes, password).Select(static der => StoreFile.Certificate(der))];
    }
}
