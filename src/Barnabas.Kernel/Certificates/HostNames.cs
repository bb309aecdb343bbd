using System.ComponentModel;
using System.Formats.Asn1;
using System.Globalization;
using System.Net;
using System.Text;

namespace Barnabas.Kernel;

/// <summary>
/// Checks that a certificate is issued for a host, as Java does (RFC 2818). An address must be among the alternative
/// names. The last common name counts only for a host name, and only if no alternative name is one.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class HostNames
{
    private const int DnsTag = 2;
    private const int AddressTag = 7;

    /// <param name="certificate">In DER.</param>
    public static bool Match(ReadOnlyMemory<byte> certificate, string host)
    {
        try
        {
            CertificateFields fields = new(certificate);
            if (IPAddress.TryParse(host, out IPAddress? address))
            {
                return fields.AlternativeNamesOf(AddressTag).Exists(item => IsAddress(item, address));
            }

            string wanted = host.EndsWith('.') ? host[..^1] : host;
            wanted = Ascii.IsValid(wanted) ? wanted : new IdnMapping().GetAscii(wanted);
            List<byte[]> names = fields.AlternativeNamesOf(DnsTag);
            return names.Count > 0
                ? names.Exists(name => Covers(Encoding.Latin1.GetString(name), wanted))
                : Covers(fields.CommonName ?? "", wanted);
        }
        catch (Exception error) when (error is AsnContentException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>An IPv4 address equals its mapped form in IPv6.</summary>
    private static bool IsAddress(byte[] name, IPAddress address) => name.Length is 4 or 16
        && new IPAddress(name).MapToIPv6().GetAddressBytes().SequenceEqual(address.MapToIPv6().GetAddressBytes());

    /// <summary>
    /// One star in the first of several labels stands for any characters of that label, but not for a part of an
    /// internationalized one (RFC 6125, 6.4.3).
    /// </summary>
    private static bool Covers(string name, string host)
    {
        int star = name.IndexOf('*', StringComparison.Ordinal);
        if (star < 0)
        {
            return host.Length > 0 && Ascii.EqualsIgnoreCase(name, host);
        }

        int after = name.Length - star - 1;
        return name.IndexOf('.', StringComparison.Ordinal) > star && host.Length >= star + after
            && (name.StartsWith("*.", StringComparison.Ordinal)
                || !host.StartsWith("xn--", StringComparison.OrdinalIgnoreCase))
            && host[0] != '.' && !host.Contains('*', StringComparison.Ordinal)
            && Ascii.EqualsIgnoreCase(name.AsSpan(0, star), host.AsSpan(0, star))
            && Ascii.EqualsIgnoreCase(name.AsSpan(star + 1), host.AsSpan(host.Length - after))
            && !host.AsSpan(star..^after).Contains('.');
    }
}
