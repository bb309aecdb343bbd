using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Security;

/// <summary>
/// Reads a private key with its certificates from PEM, PKCS#12 or JKS. Throws <see cref="StoreException"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KeyStore
{
    private const string Rsa = "1.2.840.113549.1.1.1";
    private const string EllipticCurve = "1.2.840.10045.2.1";
    private const string NoKey = "contains no private key; it may be a trust store";

    /// <summary>Of several keys, the one whose certificate expires last is used.</summary>
    /// <param name="keyPassword">Null if it is that of the store.</param>
    public static CertifiedKey Read(byte[] bytes, string? password, string? keyPassword)
    {
        switch (StoreFile.FormatOf(bytes))
        {
            case StoreFormat.Pem:
                string text = StoreFile.TextOf(bytes);
                return FromPem(text, text, keyPassword ?? password);
            case StoreFormat.Pkcs12:
                return FromPkcs12(StoreFile.Pkcs12(bytes, password ?? keyPassword, withKeys: true));
            case StoreFormat.Jks:
                return FromJks(JksStore.Read(bytes, password), keyPassword ?? password);
            default:
                throw new StoreException(NoKey);
        }
    }

    /// <summary>Reads certificates (PEM or DER) and a key (PEM) that are in separate files.</summary>
    public static CertifiedKey FromFiles(byte[] certificates, byte[] key, string? password) =>
        Combine([.. TrustStore.Read(certificates, null)], KeyIn(StoreFile.TextOf(key)), password);

    /// <param name="password">Ignored if the key is not encrypted.</param>
    public static CertifiedKey FromPem(string certificates, string key, string? password)
    {
        PemBlock block = KeyIn(key);
        return Combine([.. TrustStore.FromPem(certificates)], block, password);
    }

    private static PemBlock KeyIn(string text) =>
        PemBlock.Parse(text).Find(static block => block.IsKey) ?? throw new StoreException(NoKey);

    private static CertifiedKey FromPkcs12(X509Certificate2Collection all)
    {
        X509Certificate2 own = all.Where(static certificate => certificate.HasPrivateKey)
            .MaxBy(static certificate => certificate.NotAfter)
            ?? throw new StoreException(NoKey);
        CheckAlgorithm(own);
        return new CertifiedKey(own, ChainOf(own, all));
    }

    private static CertifiedKey FromJks(List<JksEntry> entries, string? password)
    {
        JksEntry entry = entries
            .Where(static candidate => candidate is { ProtectedKey: not null, Certificates.Count: > 0 })
            .MaxBy(static candidate => StoreFile.Certificate(candidate.Certificates[0]).NotAfter)
            ?? throw new StoreException(NoKey);
        byte[] key = JksStore.Unprotect(
            entry.ProtectedKey!, password ?? throw new StoreException("is a JKS store, which needs a password"));
        return Combine(
            [.. entry.Certificates.Select(static der => StoreFile.Certificate(der))],
            new PemBlock("PRIVATE KEY", key, null),
            null);
    }

    private static CertifiedKey Combine(List<X509Certificate2> all, PemBlock block, string? password)
    {
        // Usually the first, but some files begin with the root.
        X509Certificate2 own =
            all.Find(certificate => !all.Exists(other => !other.Equals(certificate) && Issues(certificate, other)))
            ?? all.FirstOrDefault()
            ?? throw new StoreException("contains no certificate");
        CheckAlgorithm(own);
        using AsymmetricAlgorithm key = own.PublicKey.Oid.Value == Rsa ? RSA.Create() : ECDsa.Create();
        PemKey.Import(block, password, key);
        try
        {
            X509Certificate2 both = key is RSA rsa ? own.CopyWithPrivateKey(rsa) : own.CopyWithPrivateKey((ECDsa)key);
            return new CertifiedKey(Usable(both), ChainOf(own, all));
        }
        catch (Exception error) when (error is ArgumentException or CryptographicException)
        {
            throw new StoreException("contains a private key that does not belong to the certificate");
        }
    }

    /// <summary>The TLS library of Windows cannot use keys that exist only in memory.</summary>
    private static X509Certificate2 Usable(X509Certificate2 certificate) => OperatingSystem.IsWindows()
        ? X509CertificateLoader.LoadPkcs12(
            certificate.Export(X509ContentType.Pkcs12), null, X509KeyStorageFlags.Exportable)
        : certificate;

    private static void CheckAlgorithm(X509Certificate2 certificate)
    {
        if (certificate.PublicKey.Oid is { Value: not (Rsa or EllipticCurve) } other)
        {
            throw new StoreException(
                $"contains a key of the type {other.FriendlyName ?? other.Value}; only RSA and EC are supported");
        }
    }

    /// <summary>Stores also contain authorities that have nothing to do with the key; those are left out.</summary>
    private static List<X509Certificate2> ChainOf(X509Certificate2 own, IEnumerable<X509Certificate2> all)
    {
        List<X509Certificate2> chain = [own];
        for (int i = 0; i < chain.Count; i++)
        {
            X509Certificate2 issued = chain[i];
            if (!Issues(issued, issued))
            {
                chain.AddRange(
                [
                    .. all.Where(certificate => Issues(certificate, issued) && !Contains(chain, certificate)).Distinct()
                ]);
            }
        }

        return chain[1..];
    }

    private static bool Contains(List<X509Certificate2> chain, X509Certificate2 certificate) =>
        chain.Exists(candidate => candidate.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));

    private static bool Issues(X509Certificate2 issuer, X509Certificate2 issued) =>
        string.Equals(issuer.Subject, issued.Issuer, StringComparison.OrdinalIgnoreCase);
}
