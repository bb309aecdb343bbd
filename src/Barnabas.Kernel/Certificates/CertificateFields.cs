using System.Formats.Asn1;

namespace Barnabas.Kernel;

/// <summary>
/// The fields of an X.509 certificate that decide whether it is accepted. Reading them costs far less than an
/// <c>X509Certificate2</c>. Members throw <see cref="AsnContentException"/> if a field is malformed.
/// </summary>
internal sealed class CertificateFields
{
    public const string AlternativeNames = "2.5.29.17";
    public const string NameConstraints = "2.5.29.30";

    private const int DirectoryName = 4;
    private const string CommonNameType = "2.5.4.3";

    private readonly Dictionary<string, (bool IsCritical, byte[] Value)> _extensions = [];

    public CertificateFields(ReadOnlyMemory<byte> der)
    {
        AsnReader fields = Read(der).ReadSequence().ReadSequence();
        IsVersion3 = fields.PeekTag() == Explicit(0) && fields.ReadSequence(Explicit(0)).ReadInteger() == 2;
        fields.ReadEncodedValue();
        SignatureAlgorithm = fields.ReadEncodedValue();
        ReadOnlyMemory<byte> issuer = fields.ReadEncodedValue();
        // The validity.
        fields.ReadEncodedValue();
        Subject = fields.ReadEncodedValue();
        IsSelfIssued = issuer.Span.SequenceEqual(Subject.Span);
        PublicKey = fields.ReadEncodedValue();
        while (fields.HasData && fields.PeekTag() != Explicit(3))
        {
            fields.ReadEncodedValue();
        }

        foreach (AsnReader extension in Sequences(fields.HasData ? fields.ReadSequence(Explicit(3)) : null))
        {
            string id = extension.ReadObjectIdentifier();
            bool isCritical = extension.PeekTag() == Asn1Tag.Boolean && extension.ReadBoolean();
            if (!_extensions.TryAdd(id, (isCritical, extension.ReadOctetString())))
            {
                throw new AsnContentException("An extension occurs twice.");
            }
        }
    }

    public bool IsVersion3 { get; }

    public ReadOnlyMemory<byte> SignatureAlgorithm { get; }

    public ReadOnlyMemory<byte> Subject { get; }

    /// <summary>Its issuer has the same name, as when an authority changes its key.</summary>
    public bool IsSelfIssued { get; }

    /// <summary>As in Java, the first one of the last part that has any; null if there is none.</summary>
    public string? CommonName => NameAttribute.PartsOf(Subject)
        .Select(static part => part.Find(static attribute => attribute.Type == CommonNameType))
        .LastOrDefault(static attribute => attribute is not null)?.Text;

    /// <summary>The subject unless it is empty, and the alternative names that are distinguished names.</summary>
    public List<byte[]> DirectoryNames => Read(Subject).ReadSequence().HasData
        ? [Subject.ToArray(), .. AlternativeNamesOf(DirectoryName)]
        : AlternativeNamesOf(DirectoryName);

    /// <summary>A name constraint has a maximum, or a minimum other than 0. RFC 5280 forbids both.</summary>
    public bool HasSubtreeDistances => AllSubtrees().Any(static entry => HasDistance(entry.Subtree));

    /// <summary>With its algorithm.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    public IEnumerable<string> CriticalExtensions =>
        _extensions.Where(static entry => entry.Value.IsCritical).Select(static entry => entry.Key);

    public static AsnReader Read(ReadOnlyMemory<byte> encoded) => new(encoded, AsnEncodingRules.BER);

    /// <summary>The elements of the SEQUENCE OF SEQUENCE that is next in a reader; none for null.</summary>
    public static IEnumerable<AsnReader> Sequences(AsnReader? reader)
    {
        for (AsnReader? elements = reader?.ReadSequence(); elements is { HasData: true };)
        {
            yield return elements.ReadSequence();
        }
    }

    /// <summary>Null if the certificate does not have it.</summary>
    public AsnReader? Extension(string id) => _extensions.TryGetValue(id, out var found) ? Read(found.Value) : null;

    /// <summary>True if an extension that is a bit string has this bit, or is absent.</summary>
    public bool Allows(string extension, int bit) =>
        Extension(extension)?.ReadBitString(out _) is not { } bits
        || (bits is [var first, ..] && ((first << bit) & 0x80) != 0);

    /// <param name="type">The tag of a general name.</param>
    public List<byte[]> AlternativeNamesOf(int type)
    {
        List<byte[]> found = [];
        AsnReader? names = Extension(AlternativeNames)?.ReadSequence();
        for (; names is { HasData: true }; names.ReadEncodedValue())
        {
            if (names.PeekTag() == new Asn1Tag(TagClass.ContextSpecific, type, type == DirectoryName))
            {
                found.Add(names.PeekContentBytes().ToArray());
            }
        }

        return found;
    }

    /// <inheritdoc cref="AlternativeNamesOf"/>
    public List<byte[]> PermittedSubtrees(int type) => Subtrees(0, type);

    /// <inheritdoc cref="AlternativeNamesOf"/>
    public List<byte[]> ExcludedSubtrees(int type) => Subtrees(1, type);

    private static Asn1Tag Explicit(int number) => new(TagClass.ContextSpecific, number, isConstructed: true);

    private static bool HasDistance(AsnReader subtree)
    {
        subtree.ReadEncodedValue();
        return subtree.HasData
            && (subtree.PeekTag() is not { TagValue: 0 } tag || subtree.ReadInteger(tag) != 0 || subtree.HasData);
    }

    private List<byte[]> Subtrees(int kind, int type) =>
    [
        .. AllSubtrees().Where(entry => entry.Kind == kind && entry.Subtree.PeekTag().TagValue == type)
            .Select(static entry => entry.Subtree.PeekContentBytes().ToArray()),
    ];

    public IEnumerable<(int Kind, AsnReader Subtree)> AllSubtrees()
    {
        for (AsnReader? kinds = Extension(NameConstraints)?.ReadSequence(); kinds is { HasData: true };)
        {
            Asn1Tag tag = kinds.PeekTag() == Explicit(0) ? Explicit(0) : Explicit(1);
            for (AsnReader subtrees = kinds.ReadSequence(tag); subtrees.HasData;)
            {
                yield return (tag.TagValue, subtrees.ReadSequence());
            }
        }
    }
}
