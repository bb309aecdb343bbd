using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Barnabas.Security;
using Barnabas.Security.Tests;

namespace Barnabas.Broker.Tests;

/// <summary>A key with its chain, and trusted certificates, in one of the formats that Apache Kafka reads.</summary>
/// <param name="Type">The value of <c>ssl.keystore.type</c> or <c>ssl.truststore.type</c>.</param>
internal sealed record GeneratedStore(string Type, byte[] Bytes)
{
    private const string Password = "example";

    private static readonly PbeParameters Encryption =
        new(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);

    /// <summary>What IdentityByApacheKafka.java needs.</summary>
    public byte[][] Fields => [Encoding.ASCII.GetBytes(Type), Bytes];

    public static GeneratedStore Of(Random random, CertifiedKey key, params X509Certificate2[] trusted) =>
        random.Next(3) switch
        {
            0 => new("PKCS12", Pkcs12(key, trusted)),
            1 => new("JKS", JksWriter.Write(key, trusted, Password, Password)),
            _ => new("PEM", Encoding.ASCII.GetBytes(
                key.ToPem() + string.Concat(
                    trusted.Select(static candidate => candidate.ExportCertificatePem() + "\n")))),
        };

    public CertifiedKey ReadKey() => KeyStore.Read(Bytes, Password, null);

    public X509Certificate2[] ReadTrusted() => [.. TrustStore.Read(Bytes, Password)];

    /// <summary>As keytool writes it, with a mark on each trusted certificate.</summary>
    private static byte[] Pkcs12(CertifiedKey own, X509Certificate2[] trusted)
    {
        Pkcs12SafeContents keys = new();
        Pkcs12SafeContents certificates = new();
        using AsymmetricAlgorithm key =
            own.Certificate.GetRSAPrivateKey() as AsymmetricAlgorithm ?? own.Certificate.GetECDsaPrivateKey()!;
        keys.AddShroudedKey(key, Password, Encryption).Attributes.Add(new Pkcs9LocalKeyId([1]));
        certificates.AddCertificate(own.Certificate).Attributes.Add(new Pkcs9LocalKeyId([1]));
        foreach (X509Certificate2 one in own.Chain)
        {
            certificates.AddCertificate(one);
        }

        foreach (X509Certificate2 one in trusted)
        {
            certificates.AddCertificate(one).Attributes.Add(
                new AsnEncodedData("2.16.840.1.113894.746875.1.1", [0x06, 0x04, 0x55, 0x1D, 0x25, 0x00]));
        }

        Pkcs12Builder builder = new();
        builder.AddSafeContentsUnencrypted(keys);
        builder.AddSafeContentsEncrypted(certificates, Password, Encryption);
        builder.SealWithMac(Password, HashAlgorithmName.SHA256, 1);
        return builder.Encode();
    }
}
