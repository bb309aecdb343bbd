using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Xunit.Abstractions;

namespace Barnabas.Security.Tests;

public sealed class KeyStoreTests(ITestOutputHelper output)
{
    private const string Password = "store-sécret";
    private const string KeyPassword = "key-secret";

    private static readonly DateTimeOffset Begin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset End = Begin.AddYears(1);
    private static readonly CertificateAuthority Root = CertificateAuthority.Create("CN=root", Begin, End);
    private static readonly CertifiedKey Own = Root.Delegate("CN=issuer", Begin, End).Issue("CN=own", Begin, End);
    private static readonly CertifiedKey Other = Root.Issue("CN=other", Begin, End);

    [Theory]
    [InlineData("jks")]
    [InlineData("pkcs12")]
    [InlineData("pkcs8")]
    [InlineData("encrypted pkcs8")]
    [InlineData("sec1")]
    [InlineData("one line")]
    [InlineData("escaped line ends")]
    [InlineData("utf-16 with crlf")]
    [InlineData("issuer first")]
    public void A_key_is_read_with_its_chain(string format)
    {
        CertifiedKey read = KeyStore.Read(Store(format), Password, KeyPassword);
        Assert.Equal(Own.Certificate.Thumbprint, read.Certificate.Thumbprint);
        Assert.Equal(["CN=issuer"], read.Chain.Select(static candidate => candidate.Subject));
        byte[] signature = read.Certificate.GetECDsaPrivateKey()!.SignData("a"u8, HashAlgorithmName.SHA256);
        Assert.True(Own.Certificate.GetECDsaPublicKey()!.VerifyData("a"u8, signature, HashAlgorithmName.SHA256));
    }

    [Theory]
    [InlineData("jks", "wrong-secret", KeyPassword, "JKS store that has another password")]
    [InlineData("jks", Password, null, "check ssl.key.password")]
    [InlineData("jks", null, null, "needs a password")]
    [InlineData("pkcs12", "wrong-secret", null, "PKCS#12 store that has another password")]
    [InlineData("pkcs12", null, null, "needs a password")]
    [InlineData("encrypted pkcs8", null, "wrong-secret", "has another password")]
    [InlineData("encrypted pkcs8", null, null, "ssl.key.password is not set")]
    [InlineData("another key", null, null, "does not belong to the certificate")]
    [InlineData("certificates", null, null, "no private key")]
    [InlineData("key", null, null, "no certificate")]
    [InlineData("cut", null, null, "cut off")]
    [InlineData("jceks", Password, null, "keytool")]
    [InlineData("html", null, null, "none of the formats")]
    public void A_mistake_is_named_without_a_secret(string format, string? password, string? keyPassword, string cause)
    {
        StoreException failure =
            Assert.Throws<StoreException>(() => KeyStore.Read(Store(format), password, keyPassword));
        Assert.Contains(cause, failure.Message);
        Assert.DoesNotContain("cret", failure.Message);
        Assert.Null(failure.InnerException);
    }

    [Theory]
    [InlineData(Password)]
    [InlineData(null)]
    public void A_JKS_store_trusts_its_entries_but_not_the_chain_of_a_key(string? password) => Assert.Equal(
        ["CN=root", "CN=own"], TrustStore.Read(Store("jks"), password).Select(static candidate => candidate.Subject));

    [Theory]
    [InlineData("#")]
    [InlineData("  # ")]
    public void A_certificate_that_is_commented_out_is_not_trusted(string mark)
    {
        string retired = mark + Other.Certificate.ExportCertificatePem().ReplaceLineEndings($"\n{mark}");
        Assert.Equal(
            Own.Certificate.Thumbprint,
            Assert.Single(TrustStore.FromPem($"{retired}\n{Own.Certificate.ExportCertificatePem()}")).Thumbprint);
    }

    [Fact]
    public void A_PKCS12_store_does_not_trust_the_chain_of_a_key() => Assert.Equal(
        ["CN=own"], TrustStore.Read(Store("pkcs12"), Password).Select(static candidate => candidate.Subject));

    [Theory]
    [InlineData(Password)]
    [InlineData("")]
    [InlineData(null)]
    public void A_PKCS12_store_without_keys_trusts_its_certificates(string? password) => Assert.Single(TrustStore.Read(
        new X509Certificate2Collection(Own.Chain[0]).Export(X509ContentType.Pkcs12, password)!, password));

    [Theory]
    [InlineData("jks")]
    [InlineData("pkcs8")]
    [InlineData("encrypted pkcs8")]
    public void A_damaged_store_is_read_or_refused_with_bounded_memory(string format)
    {
        byte[] whole = Store(format);
        output.WriteLine("seeds: " + FuzzSeeds.Run(400, random =>
        {
            byte[] bytes = whole[..(random.Next(4) == 0 ? random.Next(whole.Length) : whole.Length)];
            for (int changes = random.Next(4); changes > 0 && bytes.Length > 4; changes--)
            {
                // Single bytes, and the extremes of a length.
                byte[] change = random.Next(3) switch
                {
                    0 => [0x7F, 0xFF, 0xFF, 0xFF],
                    1 => [0xFF, 0xFF, 0xFF, 0xFF],
                    _ => [(byte)random.Next(256)],
                };
                change.CopyTo(bytes, random.Next(Math.Min(random.Next(2) == 0 ? 60 : int.MaxValue, bytes.Length - 4)));
            }

            long before = GC.GetAllocatedBytesForCurrentThread();
            // Without the password of the store, whose hash would refuse every change.
            ReadOrRefuse(() => KeyStore.Read(bytes, null, KeyPassword));
            ReadOrRefuse(() => TrustStore.Read(bytes, null));
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        }));
    }

    private static void ReadOrRefuse(Func<object> read)
    {
        Exception? failure = Record.Exception(read);
        Assert.True(failure is null or StoreException, $"{failure}");
    }

    private static byte[] Store(string format)
    {
        using ECDsa key = Own.Certificate.GetECDsaPrivateKey()!;
        string issuer = Own.Chain[0].ExportCertificatePem();
        string chain = $"{Own.Certificate.ExportCertificatePem()}\n{issuer}\n";
        return format switch
        {
            "jks" => JksWriter.Write(Own, [Root.Key.Certificate], Password, KeyPassword),
            "pkcs12" => new X509Certificate2Collection((X509Certificate2[])
                    [X509CertificateLoader.LoadCertificate(Other.Certificate.RawData), Own.Chain[0], Own.Certificate])
                .Export(X509ContentType.Pkcs12, Password)!,
            "utf-16 with crlf" => [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(Own.ToPem().ReplaceLineEndings("\r\n"))],
            "jceks" => [0xCE, 0xCE, 0xCE, 0xCE, 0, 0, 0, 2],
            _ => Encoding.ASCII.GetBytes(format switch
            {
                "pkcs8" => Own.ToPem(),
                "encrypted pkcs8" => chain + key.ExportEncryptedPkcs8PrivateKeyPem(
                    KeyPassword, new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1)),
                "sec1" => $"Bag Attributes\n{key.ExportECPrivateKeyPem()}\n{chain}",
                "one line" => Own.ToPem().ReplaceLineEndings(""),
                "escaped line ends" => Own.ToPem().ReplaceLineEndings("\\n"),
                "issuer first" => issuer + Own.Certificate.ExportCertificatePem() + key.ExportPkcs8PrivateKeyPem(),
                "another key" => chain + Other.Certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem(),
                "certificates" => chain,
                "key" => key.ExportPkcs8PrivateKeyPem(),
                "cut" => Own.ToPem()[..^100],
                _ => "<html>Not found</html>",
            }),
        };
    }
}
