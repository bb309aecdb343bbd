using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Kernel.Tests;

/// <summary>Keys and signatures are made up, so that the policy of the system has no say.</summary>
public sealed class CertificateAlgorithmsTests
{
    private const string EcdsaWithSha256 = "300A06082A8648CE3D040302";
    private const string P256 = "06082A8648CE3D030107";
    private const string P192 = "06082A8648CE3D030101";
    private const string Brainpool256 = "06092B2403030208010107";
    private const string Md4WithRsa = "300B06092A864886F70D010103";
    private const string Md5WithRsa = "300B06092A864886F70D010104";
    private const string OldMd5WithRsa = "300706052B0E030203";
    private const string PssWithMd5 = "301B06092A864886F70D01010A300EA00C300A06082A864886F70D0205";
    private const string PssWithSha256 = "301C06092A864886F70D01010A300FA00D300B0609608648016503040201";

    private static readonly byte[] Good = Certificate(Point(P256, 32));

    [Theory]
    [InlineData(PssWithSha256, true)]
    [InlineData(PssWithMd5, false)]
    [InlineData(Md4WithRsa, false)]
    [InlineData(Md5WithRsa, false)]
    [InlineData(OldMd5WithRsa, false)]
    public void A_weak_signature_is_refused_except_on_the_trusted_certificate(string algorithm, bool isAdmitted)
    {
        byte[] signed = Certificate(Point(P256, 32), algorithm);
        Assert.Equal(isAdmitted, CertificateRules.ProblemOf([signed, Good], isServer: false) is null);
        Assert.Null(CertificateRules.ProblemOf([Good, signed], isServer: false));
    }

    [Theory]
    [InlineData(P256, 32, false, true)]
    [InlineData(P192, 24, false, false)]
    [InlineData(P192, 24, true, false)]
    [InlineData(Brainpool256, 32, false, false)]
    [InlineData(Brainpool256, 32, true, true)]
    public void A_curve_is_checked_anywhere_in_the_chain(string curve, int bytes, bool isServer, bool isAdmitted) =>
        AssertVerdict(Point(curve, bytes), isServer, isAdmitted);

    [Theory]
    [InlineData("1.2.840.113549.1.1.1")]
    [InlineData("1.2.840.113549.1.1.10")]
    public void A_short_modulus_is_refused_anywhere_in_the_chain(string type) => AssertVerdict(
        Key(type, "0500", [0x30, 69, 2, 64, 0x7F, .. new byte[63], 2, 1, 3]), isServer: false, isAdmitted: false);

    private static void AssertVerdict(PublicKey key, bool isServer, bool isAdmitted)
    {
        byte[] own = Certificate(key);
        ReadOnlyMemory<byte>[][] chains = [[own], [own, Good], [Good, own], [Good, own, Good]];
        Assert.All(chains, chain => Assert.Equal(isAdmitted, CertificateRules.ProblemOf(chain, isServer) is null));
    }

    private static PublicKey Point(string curve, int bytes) =>
        Key("1.2.840.10045.2.1", curve, [4, .. new byte[2 * bytes]]);

    private static PublicKey Key(string type, string parameters, byte[] value) =>
        new(new Oid(type), new AsnEncodedData(Convert.FromHexString(parameters)), new AsnEncodedData(value));

    private static byte[] Certificate(PublicKey key, string algorithm = EcdsaWithSha256)
    {
        CertificateRequest request = new(new X500DistinguishedName("CN=a"), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using X509Certificate2 certificate = request.Create(
            request.SubjectName, new Signer(algorithm), DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch, [1]);
        return certificate.RawData;
    }

    private sealed class Signer(string algorithm) : X509SignatureGenerator
    {
        public override byte[] GetSignatureAlgorithmIdentifier(HashAlgorithmName hashAlgorithm) =>
            Convert.FromHexString(algorithm);

        public override byte[] SignData(byte[] data, HashAlgorithmName hashAlgorithm) => [1];

        protected override PublicKey BuildPublicKey() => throw new NotSupportedException();
    }
}
