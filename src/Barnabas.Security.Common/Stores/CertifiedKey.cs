using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Security;

/// <summary>A certificate with its private key.</summary>
/// <param name="Chain">The authorities above it, beginning with its issuer. May be empty.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CertifiedKey(X509Certificate2 Certificate, IReadOnlyList<X509Certificate2> Chain)
{
    /// <summary>The key, not encrypted, and the certificates: a key store of the type PEM.</summary>
    public string ToPem() => string.Concat(Chain
        .Prepend(Certificate)
        .Select(static certificate => certificate.ExportCertificatePem() + "\n")
        .Prepend(KeyPem() + "\n"));

    private string KeyPem()
    {
        using AsymmetricAlgorithm key =
            Certificate.GetRSAPrivateKey() as AsymmetricAlgorithm
            ?? Certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }
}
