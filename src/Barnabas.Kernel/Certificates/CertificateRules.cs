using System.ComponentModel;
using System.Formats.Asn1;

namespace Barnabas.Kernel;

/// <summary>
/// What Java demands of a chain of certificates, where OpenSSL and .NET demand something else. The libraries check
/// signatures, dates, and the constraints of authorities before.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CertificateRules
{
    /// <summary>How many certificates a peer may send, as in Java. It bounds the search for issuers.</summary>
    public const int ChainLengthMax = 10;

    internal const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    internal const string ClientAuth = "1.3.6.1.5.5.7.3.2";

    private const string KeyUsage = "2.5.29.15";
    private const string BasicConstraints = "2.5.29.19";
    private const string NameConstraints = CertificateFields.NameConstraints;
    private const string Policies = "2.5.29.32";
    private const string PolicyMappings = "2.5.29.33";
    private const string PolicyConstraints = "2.5.29.36";
    private const string ExtendedKeyUsage = "2.5.29.37";
    private const string InhibitAnyPolicy = "2.5.29.54";
    private const string NetscapeType = "2.16.840.1.113730.1.1";
    private const string AnyPolicy = "2.5.29.32.0";
    private const string AnyUsage = "2.5.29.37.0";
    private const string MicrosoftServer = "1.3.6.1.4.1.311.10.3.3";
    private const string NetscapeServer = "2.16.840.1.113730.4.1";
    private const int DigitalSignatureBit = 0;
    private const int CertificateSigningBit = 5;

    /// <summary>Why a chain is refused, as a clause; null if it is not.</summary>
    /// <param name="chain">In DER, from the peer's certificate up to the trusted one, which may be the same.</param>
    /// <param name="isServer">Whether the peer is the server.</param>
    public static string? ProblemOf(IReadOnlyList<ReadOnlyMemory<byte>> chain, bool isServer)
    {
        try
        {
            CertificateFields[] all = [.. chain.Select(static der => new CertificateFields(der))];
            if (all.Select(fields => OfAny(fields, isServer)).OfType<string>().FirstOrDefault() is { } problem)
            {
                return problem;
            }

            if (all.Length == 1)
            {
                // As in Java, a certificate that is itself trusted needs no usage.
                return null;
            }

            return OfUsage(all[0], isServer)
                ?? OfAnchor(all[^1])
                ?? all[..^1].Select(OfIssued).OfType<string>().FirstOrDefault()
                ?? OfPolicies(all[..^1])
                ?? OfNames(all[..^1]);
        }
        catch (AsnContentException)
        {
            return "a certificate is malformed";
        }
    }

    private static string? OfAny(CertificateFields certificate, bool isServer) =>
        CertificateAlgorithms.ProblemOfKey(certificate, isServer)
        ?? (GeneralNames.AreWellFormed(certificate) ? null : "a critical extension has a malformed name");

    /// <summary>Only the usage of the peer's own certificate counts, not that of its authorities.</summary>
    private static string? OfUsage(CertificateFields peer, bool isServer)
    {
        AsnReader? usages = peer.Extension(ExtendedKeyUsage)?.ReadSequence();
        bool isAllowed = usages is null;
        while (usages is { HasData: true })
        {
            string usage = usages.ReadObjectIdentifier();
            isAllowed |= usage == AnyUsage
                || (isServer ? usage is ServerAuth or MicrosoftServer or NetscapeServer : usage == ClientAuth);
        }

        return !peer.Allows(KeyUsage, DigitalSignatureBit) ? "its key usage lacks digitalSignature"
            : !isAllowed ? "unsuitable certificate purpose: its extended key usage lacks "
                + (isServer ? "serverAuth" : "clientAuth")
            : !peer.Allows(NetscapeType, isServer ? 1 : 0) ? "its Netscape certificate type is for another purpose"
            : !CertificateFields.Read(peer.Subject).ReadSequence().HasData
                && !peer.CriticalExtensions.Contains(CertificateFields.AlternativeNames)
                ? "it has neither a subject nor critical alternative names"
            : null;
    }

    private static string? OfAnchor(CertificateFields anchor) => !anchor.IsVersion3
        || (anchor.Extension(BasicConstraints)?.ReadSequence() is { HasData: true } constraints
            && constraints.PeekTag() == Asn1Tag.Boolean && constraints.ReadBoolean()
            && anchor.Allows(KeyUsage, CertificateSigningBit))
            ? null
            : "the trusted certificate is not that of an authority";

    private static string? OfIssued(CertificateFields certificate) =>
        CertificateAlgorithms.ProblemOfSignature(certificate) is { } problem ? problem
        : certificate.CriticalExtensions.FirstOrDefault(id => !IsUnderstood(certificate, id)) is { } unknown
            ? $"the critical extension {unknown} is not supported"
        : null;

    /// <summary>An authority's certificate for its own new key is exempt (RFC 5280, 6.1.3).</summary>
    private static string? OfNames(CertificateFields[] issued) => issued
        .SelectMany((authority, index) => issued[..(authority.Extension(NameConstraints) is null ? 0 : index)]
            .Where(static (below, position) => position == 0 || !below.IsSelfIssued)
            .Select(below => !CommonNameConstraints.Allow(authority, below)
                ? "a common name violates the name constraints of an authority"
                : !PermittedNames.Cover(authority, below) ? "a name is not among those that an authority permits"
                : ExcludedNames.Cover(authority, below) ? "a name resembles one that an authority excludes"
                : null))
        .FirstOrDefault(static problem => problem is not null);

    private static bool IsUnderstood(CertificateFields certificate, string extension) => extension switch
    {
        KeyUsage or ExtendedKeyUsage or CertificateFields.AlternativeNames or BasicConstraints or NameConstraints
            or PolicyMappings or PolicyConstraints or InhibitAnyPolicy => true,
        // Only without qualifiers, which follow the id of a policy.
        Policies => CertificateFields.Sequences(certificate.Extension(Policies))
            .All(static policy => policy.ReadObjectIdentifier().Length > 0 && !policy.HasData),
        _ => false,
    };

    /// <summary>
    /// An authority can require that the whole chain has a policy in common (RFC 5280, 4.2.1.11). Policies that are
    /// mapped to others do not count here.
    /// </summary>
    private static string? OfPolicies(CertificateFields[] issued)
    {
        bool isRequired = issued.Where((certificate, below) =>
            certificate.Extension(PolicyConstraints)?.ReadSequence() is { HasData: true } constraints
            && constraints.PeekTag() is { TagValue: 0 } tag && constraints.ReadInteger(tag) <= below).Any();
        if (!isRequired)
        {
            return null;
        }

        bool allowsAny = issued.All(static fields => fields.Extension(InhibitAnyPolicy) is null);
        string[][] policies = [.. issued.Select(static fields => FirstIds(fields, Policies))];
        return policies.SelectMany(static ids => ids)
            .Except(issued.SelectMany(static fields => FirstIds(fields, PolicyMappings)))
            .Any(id => policies.All(ids =>
                (id != AnyPolicy && ids.Contains(id)) || (allowsAny && ids.Contains(AnyPolicy))))
            ? null
            : "an authority requires a certificate policy that the chain does not have";

        static string[] FirstIds(CertificateFields certificate, string extension) =>
            [.. CertificateFields.Sequences(certificate.Extension(extension))
                .Select(static reader => reader.ReadObjectIdentifier())];
    }
}
