using System.Formats.Asn1;
using System.Text;

namespace Barnabas.Kernel;

/// <summary>
/// Java refuses a certificate with a malformed name in a critical extension. OpenSSL looks only at the names that it
/// compares.
/// </summary>
internal static class GeneralNames
{
    private const int OtherName = 0;
    private const int Mailbox = 1;
    private const int DnsName = 2;
    private const int DirectoryName = 4;
    private const int PartyName = 5;
    private const int Url = 6;
    private const int IpAddress = 7;
    private const int RegisteredId = 8;

    public static bool AreWellFormed(CertificateFields certificate) => certificate.CriticalExtensions.All(id =>
        id switch
        {
            CertificateFields.NameConstraints =>
                certificate.AllSubtrees().All(static entry => IsWellFormed(entry.Subtree, IsDomain)),
            CertificateFields.AlternativeNames => AreWellFormed(certificate.Extension(id)!.ReadSequence()),
            _ => true,
        });

    public static bool IsDnsName(string name) => name.Split('.').All(static label =>
        label is [not '-', ..]
        && label.All(static character => char.IsAsciiLetterOrDigit(character) || character == '-'));

    private static bool AreWellFormed(AsnReader names)
    {
        bool isValid = names.HasData;
        for (; isValid && names.HasData; names.ReadEncodedValue())
        {
            isValid = IsWellFormed(names, IsUrl);
        }

        return isValid;
    }

    private static bool IsWellFormed(AsnReader name, Func<string, bool> isUrl)
    {
        Asn1Tag tag = name.PeekTag();
        string text = Encoding.Latin1.GetString(name.PeekContentBytes().Span);
        return tag.TagClass == TagClass.ContextSpecific && (tag.TagValue, tag.IsConstructed) switch
        {
            (OtherName or DirectoryName or PartyName, true) or (DnsName or RegisteredId, false) => true,
            (Mailbox, false) => text.Split('@', 2)[^1] is not ("" or "."),
            (Url, false) => isUrl(text),
            (IpAddress, false) => text.Length is 4 or 8 or 16 or 32,
            _ => false,
        };
    }

    private static bool IsDomain(string text) => IsDnsName(text.StartsWith('.') ? text[1..] : text);

    private static bool IsUrl(string text) =>
        text.Split('#') is { Length: <= 2 } parts
        && parts[0].Split(':', 2) is [var scheme, not ("" or "//") and var rest]
        && Uri.CheckSchemeName(scheme)
        && !text.Where((character, at) => character <= ' '
            || "\"<>\\^`{|}\u007F".Contains(character, StringComparison.Ordinal)
            || (character == '%' && !Uri.IsHexEncoding(text, at))).Any()
        && (rest[0] != '/' || IsServerAndPath(rest.Split('?')[0]));

    /// <summary>Brackets only enclose an IPv6 address, and a host does not end with a dot.</summary>
    private static bool IsServerAndPath(string text)
    {
        string server = text.Split('/') is ["", "", var named, ..] ? named.Split('@')[^1] : "";
        bool isAddress = server.Split('[', ']') is ["", var address, _]
            && Uri.CheckHostName(address) == UriHostNameType.IPv6;
        return text.Count(static character => character is '[' or ']') == (isAddress ? 2 : 0)
            && !server.Split(':')[0].EndsWith('.');
    }
}
