using System.Net;
using System.Text;

namespace Barnabas.Kernel;

/// <summary>
/// Applies the name constraints of authorities to common names, as Java does. OpenSSL does that only for a name with a
/// dot, so an authority that is limited to one domain could issue <c>CN=admin</c>.
/// </summary>
internal static class CommonNameConstraints
{
    private const int DnsName = 2;
    private const int IpAddress = 7;

    /// <summary>The common name counts as an address or a DNS name, unless an alternative name is one.</summary>
    public static bool Allow(CertificateFields authority, CertificateFields certificate)
    {
        if (certificate.CommonName is not { } name)
        {
            return true;
        }

        IPAddress? address = JavaAddress.Parse(name);
        int type = address is null ? DnsName : IpAddress;
        // Java takes a mere number for an address, and then does not check it.
        bool isChecked = address is null ? GeneralNames.IsDnsName(name) : name.AsSpan().ContainsAny('.', ':');
        if (!isChecked || certificate.AlternativeNamesOf(type).Count > 0)
        {
            return true;
        }

        byte[] encoded = address?.GetAddressBytes() ?? Encoding.ASCII.GetBytes(name);
        return PermittedNames.Include(authority, type, encoded)
            && !authority.ExcludedSubtrees(type).Exists(subtree => address is null
                ? NameSubtrees.IsInDomain(encoded, subtree)
                : NameSubtrees.IsInNetwork(encoded, subtree));
    }
}
