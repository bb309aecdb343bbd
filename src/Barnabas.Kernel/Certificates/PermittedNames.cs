using System.Formats.Asn1;
using System.Text;

namespace Barnabas.Kernel;

/// <summary>Checks the names that an authority permits once more, because Java is stricter than OpenSSL.</summary>
internal static class PermittedNames
{
    private const int DnsName = 2;
    private const int DirectoryName = 4;
    private const int Url = 6;
    private const int IpAddress = 7;

    /// <summary>The attributes that Java compares as text: CN, C, L, ST, STREET, O, OU, UID and DC.</summary>
    private static readonly string[] TextTypes =
    [
        "2.5.4.3", "2.5.4.6", "2.5.4.7", "2.5.4.8", "2.5.4.9", "2.5.4.10", "2.5.4.11", "0.9.2342.19200300.100.1.1",
        "0.9.2342.19200300.100.1.25",
    ];

    public static bool Cover(CertificateFields authority, CertificateFields certificate) =>
        !authority.HasSubtreeDistances
        && certificate.DirectoryNames.TrueForAll(name => Include(authority, DirectoryName, name))
        && certificate.AlternativeNamesOf(DnsName).TrueForAll(name => Include(authority, DnsName, name))
        && certificate.AlternativeNamesOf(IpAddress).TrueForAll(name => Include(authority, IpAddress, name))
        && (authority.PermittedSubtrees(Url).Count + authority.ExcludedSubtrees(Url).Count == 0
            || !certificate.AlternativeNamesOf(Url).Exists(HasUser));

    /// <summary>In Java, an empty domain and a network with bits outside its mask permit nothing.</summary>
    /// <param name="type">The tag of a DNS name, an address or a directory name.</param>
    public static bool Include(CertificateFields authority, int type, byte[] name) =>
        authority.PermittedSubtrees(type) is not { Count: > 0 } permitted
        || permitted.Exists(subtree => type switch
        {
            DnsName => subtree.Length > 0 && NameSubtrees.IsInDomain(name, subtree),
            IpAddress => !NameSubtrees.HasHostBits(subtree) && NameSubtrees.IsInNetwork(name, subtree),
            _ => Begins(NameAttribute.PartsOf(name), NameAttribute.PartsOf(subtree)),
        });

    /// <summary>OpenSSL can mistake a URL's user part for the host.</summary>
    private static bool HasUser(byte[] url) => Encoding.Latin1.GetString(url).Split('/', 4) is [_, "", var server, ..]
        && server.Contains('@', StringComparison.Ordinal);

    private static bool Begins(List<List<NameAttribute>> name, List<List<NameAttribute>> permitted) =>
        permitted.Count <= name.Count
        && permitted.Zip(name).All(static pair => pair.First.Select(CanonicalForm).Order(StringComparer.Ordinal)
            .SequenceEqual(pair.Second.Select(CanonicalForm).Order(StringComparer.Ordinal)));

    /// <summary>As in Java, but only letters of ASCII lose their case.</summary>
    private static string CanonicalForm(NameAttribute attribute)
    {
        if (attribute.Tag is not (UniversalTagNumber.PrintableString or UniversalTagNumber.UTF8String)
            || !TextTypes.Contains(attribute.Type))
        {
            return $"{attribute.Type}#{(int)attribute.Tag}:{attribute.Text}";
        }

        IEnumerable<char> text = JavaText
            .Trim(string.Join(' ', attribute.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
            .Select(static character => char.IsAscii(character) ? char.ToUpperInvariant(character) : character);
        // Java escapes a leading number sign before it trims the text.
        return $"{attribute.Type}{(attribute.Text.StartsWith('#') ? '\\' : '=')}{string.Concat(text)}";
    }
}
