using System.Formats.Asn1;

namespace Barnabas.Kernel;

/// <summary>Refuses the keys and signatures that Java lacks or disables, whatever the system's policy allows.</summary>
internal static class CertificateAlgorithms
{
    private const string Pkcs1 = "1.2.840.113549.1.1.";
    private const string Rsa = Pkcs1 + "1";
    private const string RsaPss = Pkcs1 + "10";
    private const string Dsa = "1.2.840.10040.4.1";
    private const string EllipticCurve = "1.2.840.10045.2.1";
    private const string Ed25519 = "1.3.101.112";
    private const string Ed448 = "1.3.101.113";
    private const string Sha1 = "1.3.14.3.2.26";
    private const string NistHashes = "2.16.840.1.101.3.4.2.";
    private const string NistSignatures = "2.16.840.1.101.3.4.3.";
    private const string EcdsaWithSha2 = "1.2.840.10045.4.3.";
    private const int ModulusBitsMin = 1024;
    private const int CurveBitsMin = 224;
    private const byte Uncompressed = 4;

    /// <summary>P-256, P-384 and P-521.</summary>
    private static readonly string[] Curves = ["1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35"];

    /// <summary>RSA with SHA-2; RSA, ECDSA and DSA with SHA-1; EdDSA.</summary>
    private static readonly string[] Signatures =
    [
        Pkcs1 + "11", Pkcs1 + "12", Pkcs1 + "13", Pkcs1 + "14", Pkcs1 + "15", Pkcs1 + "16",
        Pkcs1 + "5", "1.3.14.3.2.29", "1.2.840.10045.4.1", "1.2.840.10040.4.3",
        Ed25519, Ed448,
    ];

    /// <summary>Null if the key is accepted. A server may have a type that Java lacks, if it is long enough.</summary>
    public static string? ProblemOfKey(CertificateFields certificate, bool isServer)
    {
        AsnReader info = CertificateFields.Read(certificate.PublicKey).ReadSequence();
        AsnReader algorithm = info.ReadSequence();
        byte[] key = info.ReadBitString(out _);
        return algorithm.ReadObjectIdentifier() switch
        {
            Rsa or RsaPss => IsShort(CertificateFields.Read(key)) ? "an RSA key is too short" : null,
            Dsa when isServer => IsShort(algorithm) ? "a DSA key is too short" : null,
            EllipticCurve when isServer => (key.Length - 1) * (key is [Uncompressed, ..] ? 4 : 8) < CurveBitsMin
                ? "an EC key is too short"
                : null,
            EllipticCurve => key is [Uncompressed, ..] && Curves.Contains(algorithm.ReadObjectIdentifier())
                ? null
                : "an EC key is not an uncompressed point on P-256, P-384 or P-521",
            Ed25519 or Ed448 => null,
            var other => isServer ? null : $"keys of the type {other} are not supported",
        };
    }

    /// <summary>Null if the algorithm is accepted.</summary>
    public static string? ProblemOfSignature(CertificateFields certificate)
    {
        AsnReader algorithm = CertificateFields.Read(certificate.SignatureAlgorithm).ReadSequence();
        string id = algorithm.ReadObjectIdentifier();
        bool isAccepted = id == RsaPss
            ? HasAcceptedHashes(algorithm.ReadSequence())
            : Signatures.Contains(id) || IsBelow(id, EcdsaWithSha2) || IsBelow(id, NistSignatures);
        return isAccepted ? null : $"a certificate is signed with MD5 or another unsupported algorithm ({id})";
    }

    /// <summary>Field 0 of PSS has the hash of the message, and field 1 that of the mask. Both are optional.</summary>
    private static bool HasAcceptedHashes(AsnReader parameters)
    {
        while (parameters.HasData && parameters.PeekTag() is { TagClass: TagClass.ContextSpecific, TagValue: < 2 } tag)
        {
            AsnReader algorithm = parameters.ReadSequence(tag).ReadSequence();
            string id = algorithm.ReadObjectIdentifier();
            string hash = tag.TagValue == 0 ? id : algorithm.ReadSequence().ReadObjectIdentifier();
            if (hash != Sha1 && !IsBelow(hash, NistHashes))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsShort(AsnReader numbers) =>
        numbers.ReadSequence().ReadInteger().GetBitLength() < ModulusBitsMin;

    private static bool IsBelow(string id, string arc) => id.StartsWith(arc, StringComparison.Ordinal);
}
