using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Client;

/// <summary>
/// Reads the certificates of a trust store: PEM, DER or PKCS#12. The content determines the format, since neither the
/// name of a file nor <c>ssl.truststore.type</c> is reliable.
/// </summary>
internal static class TrustStore
{
    // Far more than the bundles of operating systems.
    private const int FileBytesMax = 16 * 1024 * 1024;

    /// <summary>Reads a file, or the files of a directory that contain certificates. May return none.</summary>
    /// <exception cref="CryptographicException">The file has another format, or the password is wrong.</exception>
    public static X509Certificate2Collection Read(string path, string? password)
    {
        if (!Directory.Exists(path))
        {
            return ReadFile(path, password);
        }

        List<X509Certificate2> found = [];
        foreach (string file in Directory.EnumerateFiles(path))
        {
            try
            {
                found.AddRange(ReadFile(file, password));
            }
            catch (Exception error) when (error is CryptographicException or IOException or UnauthorizedAccessException)
            {
                // Such directories also hold keys, revocation lists and dead links.
            }
        }

        // OpenSSL has a second name for each file.
        return [.. found.DistinctBy(static one => one.GetCertHashString(HashAlgorithmName.SHA256))];
    }

    /// <summary>May return no certificate.</summary>
    public static X509Certificate2Collection FromPem(string text)
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPem(text);
        return certificates;
    }

    private static X509Certificate2Collection ReadFile(string path, string? password)
    {
        if (new FileInfo(path).Length > FileBytesMax)
        {
            throw new IOException($"is larger than {FileBytesMax} bytes");
        }

        byte[] bytes = File.ReadAllBytes(path);
        using StreamReader reader = new(new MemoryStream(bytes), detectEncodingFromByteOrderMarks: true);
        string text = reader.ReadToEnd();
        if (string.IsNullOrWhiteSpace(text) || text.Contains("-----BEGIN ", StringComparison.Ordinal))
        {
            return FromPem(text);
        }

        return X509Certificate2.GetCertContentType(bytes) == X509ContentType.Cert
            ? [X509CertificateLoader.LoadCertificate(bytes)]
            : X509CertificateLoader.LoadPkcs12Collection(bytes, password);
    }
}
