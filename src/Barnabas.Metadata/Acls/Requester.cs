using System.Net;

namespace Barnabas.Metadata;

/// <summary>
/// A principal at an address, prepared once for comparisons with ACLs. Made by <see cref="AccessPolicy"/>. Immutable.
/// </summary>
public sealed class Requester
{
    internal Requester(string principal, IReadOnlyList<string> groups, IPAddress address, bool isSuperUser)
    {
        Principal = principal;
        Address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        AddressNumber = HostRange.NumberOf(Address, out bool isV4);
        IsV4 = isV4;
        IsSuperUser = isSuperUser;
        Names = [principal, AccessControlEntry.Everybody, .. groups];
        Hashes = Array.ConvertAll(Names, HashOf);
        Array.Sort(Hashes, Names);
    }

    /// <summary>Type and name, such as <c>User:alice</c>.</summary>
    public string Principal { get; }

    public IPAddress Address { get; }

    public bool IsSuperUser { get; }

    internal UInt128 AddressNumber { get; }

    internal bool IsV4 { get; }

    /// <summary>The principals under which ACLs can name it, in the order of their <see cref="Hashes"/>.</summary>
    internal string[] Names { get; }

    internal ulong[] Hashes { get; }

    /// <summary>FNV-1a. Only for sorting and searching: names with equal hashes are still compared.</summary>
    internal static ulong HashOf(string principal)
    {
        ulong hash = 14695981039346656037;
        foreach (char character in principal)
        {
            hash = (hash ^ character) * 1099511628211;
        }

        return hash;
    }
}
