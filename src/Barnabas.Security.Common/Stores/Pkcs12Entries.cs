using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;

namespace Barnabas.Security;

/// <summary>
/// Finds the certificates of a PKCS#12 store that Java trusts: those that it has marked, and those of the keys. The
/// others are the issuers of a key, which the store has only to send them to peers.
/// </summary>
internal static class Pkcs12Entries
{
    private const string TrustedByJava = "2.16.840.1.113894.746875.1.1";
    private const string FriendlyName = "1.2.840.113549.1.9.20";
    private const string LocalKeyId = "1.2.840.113549.1.9.21";

    /// <summary>The certificates in DER. A store without keys and marks can only mean all of its own.</summary>
    /// <param name="bytes">A store whose password and limits have been checked.</param>
    public static List<byte[]> Trusted(byte[] bytes, string? password)
    {
        try
        {
            List<Pkcs12SafeBag> bags = BagsOf(bytes, password);
            List<Pkcs12SafeBag> keys = bags.FindAll(static bag => bag is Pkcs12KeyBag or Pkcs12ShroudedKeyBag);
            List<Pkcs12CertBag> all = [.. bags.OfType<Pkcs12CertBag>().Where(static bag => bag.IsX509Certificate)];
            List<Pkcs12CertBag> marked = all.FindAll(static bag => Attribute(bag, TrustedByJava) is not null);
            List<Pkcs12CertBag> others = [.. all.Except(marked)];
            IEnumerable<Pkcs12CertBag> trusted = keys.Count == 0 && marked.Count == 0
                ? all
                : marked.Concat(keys.Select(key => CertificateOf(key, others)).OfType<Pkcs12CertBag>());
            return [.. trusted.Select(static bag =>
                AsnDecoder.ReadOctetString(bag.EncodedCertificate.Span, AsnEncodingRules.BER, out _))];
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException
            or InvalidOperationException)
        {
            throw new StoreException("is a PKCS#12 store whose entries cannot be read");
        }
    }

    /// <summary>The store has neither keys nor marks.</summary>
    public static bool IsUnmarked(byte[] bytes, string? password) => !BagsOf(bytes, password).Exists(
        static bag => bag is Pkcs12KeyBag or Pkcs12ShroudedKeyBag || Attribute(bag, TrustedByJava) is not null);

    private static List<Pkcs12SafeBag> BagsOf(byte[] bytes, string? password)
    {
        Pkcs12Info store = Pkcs12Info.Decode(bytes, out _);
        if (string.IsNullOrEmpty(password) && store.IntegrityMode == Pkcs12IntegrityMode.Password)
        {
            // The format distinguishes an empty password from none, and tools write either.
            password = store.VerifyMac("") ? "" : null;
        }

        List<Pkcs12SafeBag> bags = [];
        foreach (Pkcs12SafeContents contents in store.AuthenticatedSafe)
        {
            if (contents.ConfidentialityMode == Pkcs12ConfidentialityMode.Password)
            {
                contents.Decrypt(password);
            }

            bags.AddRange(contents.GetBags());
        }

        return bags;
    }

    private static Pkcs12CertBag? CertificateOf(Pkcs12SafeBag key, List<Pkcs12CertBag> certificates) =>
        certificates.Find(bag => Shares(bag, key, LocalKeyId))
        ?? certificates.Find(bag => Shares(bag, key, FriendlyName))
        ?? (Attribute(key, LocalKeyId) is null ? certificates.FirstOrDefault() : null);

    private static bool Shares(Pkcs12SafeBag bag, Pkcs12SafeBag other, string attribute) =>
        Attribute(bag, attribute) is { } value && value.AsSpan().SequenceEqual(Attribute(other, attribute));

    private static byte[]? Attribute(Pkcs12SafeBag bag, string id) => bag.Attributes
        .Cast<CryptographicAttributeObject>()
        .FirstOrDefault(attribute => attribute.Oid.Value == id && attribute.Values.Count > 0)?.Values[0].RawData;
}
