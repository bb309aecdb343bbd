using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Barnabas.Kernel.Tests;

/// <summary>Certificates below an intermediate authority with name constraints.</summary>
public sealed class CommonNameConstraintsTests
{
    private static readonly X509Extension Authority = new X509BasicConstraintsExtension(true, false, 0, true);

    [Theory]
    [InlineData("ok.test", false, "CN=admin", null, false)]
    [InlineData("ok.test", false, "CN=admin", "a.ok.test", true)]
    [InlineData("ok.test", false, "CN=A.OK.TEST", null, true)]
    [InlineData("ok.test", false, "CN=notok.test", null, false)]
    [InlineData("ok.test", false, "CN=two words", null, true)]
    [InlineData("ok.test", false, "CN=10.0.0.1", null, true)]
    [InlineData("admin", true, "CN=admin", null, false)]
    [InlineData("admin", true, "CN=ann", null, true)]
    [InlineData("127.0.0.0", false, "CN=127.0.0.5", null, true)]
    [InlineData("127.0.0.0", false, "CN=10.0.0.1", "a.ok.test", false)]
    [InlineData("10.0.0.0", true, "CN=10.0.0.1", null, false)]
    [InlineData("10.0.0.0", true, "CN=010.0.0.1", null, false)]
    [InlineData("10.0.0.0", true, "CN=::ffff:10.0.0.1", null, false)]
    [InlineData("ok.test", false, "CN=0x7f.1", null, false)]
    [InlineData("ok.test", false, "CN=1234", null, true)]
    [InlineData("ok.test", false, "CN=99999999999", null, false)]
    [InlineData("", false, "CN=admin", null, false)]
    [InlineData("", false, "CN=Ann Lee", "a.test", false)]
    [InlineData("", false, "CN=Ann Lee", null, true)]
    [InlineData("", true, "CN=admin", null, false)]
    [InlineData(".ok.test", false, "CN=a.ok.test", null, true)]
    [InlineData("ok.test", false, "CN=Ann Lee", "*.ok.test", true)]
    [InlineData("10.0.0.7", false, "CN=10.0.0.1", null, false)]
    public void The_constraints_apply_to_the_common_name(
        string subtree, bool isExcluded, string subject, string? dnsName, bool isAdmitted)
    {
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName(dnsName ?? "unused");
        byte[] peer = Certificate(new(subject), dnsName is null ? [] : [names.Build()]);

        Assert.Equal(isAdmitted, Admits(Constraints(subtree, isExcluded), peer));
    }

    [Theory]
    [InlineData("admin", "a.ok.test", false)]
    [InlineData("ok.test", "administrator", true)]
    public void Of_common_names_in_one_part_the_first_counts(string first, string second, bool isAdmitted)
    {
        AsnWriter subject = new(AsnEncodingRules.DER);
        using (subject.PushSequence())
        using (subject.PushSetOf())
        {
            foreach (string name in (string[])[first, second])
            {
                using (subject.PushSequence())
                {
                    subject.WriteObjectIdentifier("2.5.4.3");
                    subject.WriteCharacterString(UniversalTagNumber.UTF8String, name);
                }
            }
        }

        Assert.Equal(isAdmitted, Admits(Constraints("ok.test", false), Certificate(new(subject.Encode()), [])));
    }

    [Theory]
    [InlineData("CN=team", true)]
    [InlineData("CN=other", false)]
    public void An_authority_may_certify_its_own_new_key(string subject, bool isAdmitted) => Assert.Equal(
        isAdmitted,
        Admits(
            Constraints("ok.test", false),
            Certificate(new("CN=a.ok.test"), [], subject),
            Certificate(new(subject), [Authority])));

    [Theory]
    [InlineData("O=Shop", "CN=a, O=\uFF33hop", false)]
    [InlineData("O=Shop", "CN=a, O=\u0001Shop", false)]
    [InlineData("O=Strasse", "CN=a, O=Stra\u00dfe", false)]
    [InlineData("O=m\u00fcller", "CN=a, O=M\u00dcLLER", false)]
    [InlineData("O=Shop", "CN=a, O=M\u00fcller", true)]
    [InlineData("O=Shop", "CN=a, O=Shops", true)]
    [InlineData("O=Shop", "CN=a, OU=Shop", true)]
    [InlineData("OU=A, O=Shop", "O=Shop", true)]
    public void An_excluded_subject_is_refused_in_every_spelling(string excluded, string subject, bool isAdmitted)
    {
        X509Extension constraints = Constraints(true, writer =>
        {
            using (writer.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 4)))
            {
                writer.WriteEncodedValue(new X500DistinguishedName(excluded).RawData);
            }
        });

        Assert.Equal(isAdmitted, Admits(constraints, Certificate(new(subject), [])));
    }

    [Theory]
    [InlineData("E=Admin@ok.test", "ann@ok.test", false)]
    [InlineData("CN=a", "ADMIN@ok.test", false)]
    [InlineData("E=ann@ok.test", "ann@ok.test", true)]
    public void An_excluded_mailbox_is_refused_in_every_case(string subject, string mailbox, bool isAdmitted)
    {
        SubjectAlternativeNameBuilder names = new();
        names.AddEmailAddress(mailbox);
        X509Extension constraints = Constraints(
            true, static writer => writer.WriteOctetString("admin@ok.test"u8, new(TagClass.ContextSpecific, 1)));

        Assert.Equal(isAdmitted, Admits(constraints, Certificate(new(subject), [names.Build()])));
    }

    [Theory]
    [InlineData("2.5.4.10", UniversalTagNumber.PrintableString, " SHOP  a", true)]
    [InlineData("2.5.4.10", UniversalTagNumber.UTF8String, "Shop\tA", false)]
    [InlineData("2.5.4.10", UniversalTagNumber.BMPString, "Shop A", false)]
    [InlineData("2.5.4.10", UniversalTagNumber.IA5String, "Shop A", false)]
    [InlineData("2.5.4.12", UniversalTagNumber.UTF8String, "Shop A", true)]
    [InlineData("2.5.4.12", UniversalTagNumber.UTF8String, "SHOP A", false)]
    public void A_permitted_subject_is_compared_as_in_Java(
        string type, UniversalTagNumber tag, string text, bool isAdmitted)
    {
        X500DistinguishedName name = Name(type, tag, text);
        byte[] permitted = Directory(Name(type, UniversalTagNumber.UTF8String, "Shop A"));
        X509Extension constraints = Constraints(false, writer => writer.WriteEncodedValue(permitted));

        Assert.Equal(isAdmitted, Admits(constraints, Certificate(name, [])));
        Assert.Equal(isAdmitted, Admits(constraints, Certificate(new(""), [AlternativeName(Directory(name))])));
    }

    [Theory]
    [InlineData("#a", true)]
    [InlineData(" #a", false)]
    public void A_blank_before_a_number_sign_makes_another_subject(string text, bool isAdmitted)
    {
        byte[] permitted = Directory(Name("2.5.4.10", UniversalTagNumber.UTF8String, "#A"));
        byte[] peer = Certificate(Name("2.5.4.10", UniversalTagNumber.UTF8String, text), []);

        Assert.Equal(isAdmitted, Admits(Constraints(false, writer => writer.WriteEncodedValue(permitted)), peer));
    }

    [Fact]
    public void An_excluded_subject_is_refused_as_an_alternative_name() => Assert.False(Admits(
        Constraints(true, static writer => writer.WriteEncodedValue(Directory(new("O=Shop")))),
        Certificate(new("CN=a"), [AlternativeName(Directory(new("O=\uFF33hop")))])));

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(0, 1, false)]
    [InlineData(1, 0, false)]
    public void A_subtree_must_not_have_a_distance(int field, int distance, bool isAdmitted)
    {
        X509Extension constraints = Constraints(false, writer =>
        {
            writer.WriteOctetString("ok.test"u8, new(TagClass.ContextSpecific, 2));
            writer.WriteInteger(distance, new(TagClass.ContextSpecific, field));
        });

        Assert.Equal(isAdmitted, Admits(constraints, Certificate(new("CN=Ann Lee"), [])));
    }

    [Theory]
    [InlineData("spiffe://ok.test/a@b", true)]
    [InlineData("spiffe://ok.test:x@other.test/a", false)]
    public void The_user_of_a_url_does_not_pass_for_its_host(string url, bool isAdmitted) => Assert.Equal(
        isAdmitted,
        Admits(
            Constraints(false, static writer => writer.WriteOctetString("ok.test"u8, new(TagClass.ContextSpecific, 6))),
            Certificate(new("CN=a"), [AlternativeName([0x86, (byte)url.Length, .. Encoding.ASCII.GetBytes(url)])])));

    [Theory]
    [InlineData(1, "a@ok.test", true, true)]
    [InlineData(1, "", false, false)]
    [InlineData(1, "a@", false, false)]
    [InlineData(6, ".ok.test", true, false)]
    [InlineData(6, "spiffe://ok.test/a%20b", false, true)]
    [InlineData(6, "https://[::1]:1/a?b[0]#c", false, true)]
    [InlineData(6, "urn:a:b", false, true)]
    [InlineData(6, "spiffe://ok.test/a b", false, false)]
    [InlineData(6, "spiffe://ok.test/[a]", false, false)]
    [InlineData(6, "", false, false)]
    [InlineData(7, "12345", false, false)]
    public void A_malformed_name_is_refused_although_nothing_is_compared_with_it(
        int type, string text, bool isSubtree, bool isName)
    {
        byte[] name = [(byte)(0x80 + type), (byte)text.Length, .. Encoding.ASCII.GetBytes(text)];
        X509Extension constraints = Constraints(true, writer => writer.WriteEncodedValue(name));

        Assert.Equal(isSubtree, Admits(constraints, Certificate(new("CN=a"), [])));
        Assert.Equal(isName, Admits(Constraints("other", true), Certificate(new("CN=a"), [AlternativeName(name)])));
    }

    private static X500DistinguishedName Name(string type, UniversalTagNumber tag, string text)
    {
        X500DistinguishedNameBuilder builder = new();
        builder.Add(type, text, tag);
        return builder.Build();
    }

    private static byte[] Directory(X500DistinguishedName name) => [0xA4, (byte)name.RawData.Length, .. name.RawData];

    private static X509Extension AlternativeName(byte[] name) =>
        new("2.5.29.17", (byte[])[0x30, (byte)name.Length, .. name], critical: true);

    private static bool Admits(X509Extension constraints, params ReadOnlyMemory<byte>[] below) =>
        CertificateRules.ProblemOf(
            [
                .. below,
                Certificate(new("CN=team"), [Authority, constraints], "CN=root"),
                Certificate(new("CN=root"), [Authority], "CN=root"),
            ],
            isServer: false) is null;

    // Signatures are checked elsewhere, so each is signed with its own key.
    private static byte[] Certificate(
        X500DistinguishedName subject, X509Extension[] extensions, string issuer = "CN=team")
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256);
        Array.ForEach(extensions, request.CertificateExtensions.Add);
        using X509Certificate2 certificate = request.Create(
            new X500DistinguishedName(issuer),
            X509SignatureGenerator.CreateForECDsa(key),
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(1),
            [1]);
        return certificate.RawData;
    }

    private static X509Extension Constraints(string subtree, bool isExcluded)
    {
        byte[] name = IPAddress.TryParse(subtree, out IPAddress? network)
            ? [.. network.GetAddressBytes(), 255, 0, 0, 0]
            : Encoding.ASCII.GetBytes(subtree);
        Asn1Tag type = new(TagClass.ContextSpecific, network is null ? 2 : 7);
        return Constraints(isExcluded, writer => writer.WriteOctetString(name, type));
    }

    private static X509Extension Constraints(bool isExcluded, Action<AsnWriter> writeName)
    {
        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence())
        using (writer.PushSequence(new Asn1Tag(TagClass.ContextSpecific, isExcluded ? 1 : 0)))
        using (writer.PushSequence())
        {
            writeName(writer);
        }

        return new X509Extension("2.5.29.30", writer.Encode(), critical: true);
    }
}
