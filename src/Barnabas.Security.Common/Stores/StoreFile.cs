using System.ComponentModel;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Security;

/// <summary>
/// What key stores and trust stores have in common. The content determines the format, since neither the name of a file
/// nor <c>ssl.keystore.type</c> is reliable.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StoreFile
{
    /// <summary>Far more than the bundles of operating systems.</summary>
    public const int BytesMax = 16 * 1024 * 1024;

    private const int CertificatesMax = 10_000;

    /// <summary>Reads a file of at most <see cref="BytesMax"/>.</summary>
    /// <exception cref="IOException">The file cannot be read, or is too large.</exception>
    public static byte[] Read(string path)
    {
        using FileStream file = File.OpenRead(path);
        using MemoryStream content = new();
        byte[] piece = new byte[16 * 1024];
        // Not by the length, which pipes and devices do not have.
        for (int count; (count = file.Read(piece)) > 0;)
        {
            content.Write(piece, 0, count);
            if (content.Length > BytesMax)
            {
                throw new IOException($"is larger than {BytesMax} bytes");
            }
        }

        return content.ToArray();
    }

    internal static StoreFormat FormatOf(byte[] bytes) => bytes switch
    {
        [0xFE, 0xED, 0xFE, 0xED, ..] => StoreFormat.Jks,
        [0xCE, 0xCE, 0xCE, 0xCE, ..] => throw new StoreException(
            "is a JCEKS store, which is not supported; convert it with keytool -importkeystore -deststoretype PKCS12"),
        [0x30, >= 0x80, ..] => FormatOfSequence(bytes),
        _ when TextOf(bytes) is var text
            && (string.IsNullOrWhiteSpace(text) || text.Contains(PemBlock.Begin, StringComparison.Ordinal))
            => StoreFormat.Pem,
        _ => throw new StoreException("is in none of the formats PEM, PKCS#12 and JKS"),
    };

    internal static string TextOf(byte[] bytes)
    {
        using StreamReader reader = new(new MemoryStream(bytes), detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }

    internal static X509Certificate2 Certificate(ReadOnlySpan<byte> der)
    {
        try
        {
            return Decoded(X509CertificateLoader.LoadCertificate(der));
        }
        catch (CryptographicException)
        {
            throw new StoreException("contains a damaged certificate");
        }
    }

    internal static X509Certificate2Collection Pkcs12(byte[] bytes, string? password, bool withKeys)
    {
        Pkcs12LoaderLimits limits = new(Pkcs12LoaderLimits.Defaults)
        {
            MaxCertificates = CertificatesMax,
            IgnorePrivateKeys = !withKeys,
            // What Java accepts at most.
            MacIterationLimit = 5_000_000,
            IndividualKdfIterationLimit = 5_000_000,
            TotalKdfIterationLimit = 20_000_000,
        };
        try
        {
            return
            [
                .. X509CertificateLoader.LoadPkcs12Collection(bytes, password, X509KeyStorageFlags.Exportable, limits)
                    .Select(Decoded),
            ];
        }
        catch (Pkcs12LoadLimitExceededException limit)
        {
            throw new StoreException($"is a PKCS#12 store beyond the limits: {limit.Message.TrimEnd('.')}");
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException)
        {
            throw new StoreException(password is null
                ? "is a PKCS#12 store that needs a password, or is damaged"
                : "is a PKCS#12 store that has another password, or is damaged");
        }
    }

    /// <summary>.NET decodes these fields on their first use, where damage would not be expected any more.</summary>
    private static X509Certificate2 Decoded(X509Certificate2 certificate)
    {
        _ = (certificate.Subject, certificate.Issuer, certificate.NotBefore, certificate.NotAfter);
        _ = certificate.PublicKey;
        foreach (X509Extension extension in certificate.Extensions)
        {
            _ = (extension as X509SubjectAlternativeNameExtension)?.EnumerateIPAddresses().Count();
        }

        return certificate;
    }

    // A PKCS#12 store begins with its version 3, a certificate with another sequence.
    private static StoreFormat FormatOfSequence(byte[] bytes) =>
        bytes.AsSpan(Math.Min(bytes.Length, 2 + (bytes[1] & 0x7F))) switch
        {
            [0x02, 0x01, 0x03, ..] => StoreFormat.Pkcs12,
            [0x30, ..] => StoreFormat.Der,
            _ => throw new StoreException("is in DER, but neither a certificate nor a PKCS#12 store; use PEM for keys"),
        };
}
