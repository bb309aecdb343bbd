using System.Net;

namespace Barnabas.Metadata;

/// <summary>Finds out whether a user may have fewer rights at one address than at some other. Pure.</summary>
public static class HostLimits
{
    private static readonly AccessControlFilter All =
        new(ResourceType.Any, null, PatternType.Any, null, null, AccessOperation.Any, AclPermissionType.Any);

    /// <summary>True if in doubt. Visits all ACLs.</summary>
    /// <param name="principal">Null if it is unknown, so that all ACLs count.</param>
    /// <param name="groups">Null if they are unknown, so that the ACLs of every group count.</param>
    /// <param name="address">Null if it is unknown.</param>
    /// <param name="others">The addresses to compare it with; null for all.</param>
    public static bool Restrict(
        AclIndex acls, string? principal, string[]? groups, IPAddress? address, IPAddress[]? others)
    {
        HashSet<AccessControlEntry> allowedHere = [];
        List<AccessControlEntry> allowedElsewhere = [];
        foreach (AccessControlEntry acl in acls.Matching(All).Where(MayApply))
        {
            bool isEverywhere = acl.Host == AccessControlEntry.Wildcard;
            if (!HostRange.TryParse(acl.Host, out HostRange hosts))
            {
                continue;
            }

            bool isHere = isEverywhere || (address is not null && Matches(address));
            if (acl.PermissionType == AclPermissionType.Allow)
            {
                if (isHere || others is null || Array.Exists(others, Matches))
                {
                    ICollection<AccessControlEntry> allowed = isHere ? allowedHere : allowedElsewhere;
                    allowed.Add(acl with { Host = AccessControlEntry.Wildcard });
                }
            }
            else if (!isEverywhere && (isHere || address is null)
                && (others is null || !Array.TrueForAll(others, Matches)))
            {
                return true;
            }

            bool Matches(IPAddress host) => hosts.Contains(HostRange.NumberOf(host, out bool isV4), isV4);
        }

        return allowedElsewhere.Exists(acl => !allowedHere.Overlaps(Covering(acl, principal ?? acl.Principal)));

        bool MayApply(AccessControlEntry acl) => principal is null || acl.Principal == principal
            || acl.Principal == AccessControlEntry.Everybody
            || (acl.Principal.StartsWith(AccessPolicy.GroupPrefix, StringComparison.Ordinal)
                && (groups is null || groups.Contains(acl.Principal[AccessPolicy.GroupPrefix.Length..])));
    }

    /// <summary>ACLs that allow the user at least as much as this one.</summary>
    private static IEnumerable<AccessControlEntry> Covering(AccessControlEntry acl, string principal) =>
        from name in new[] { acl.Principal, principal, AccessControlEntry.Everybody }
        from operation in new[] { acl.Operation, AccessOperation.All }
        from pattern in new[]
        {
            acl, acl with { ResourceName = AccessControlEntry.Wildcard, PatternType = PatternType.Literal },
        }
        select pattern with { Principal = name, Operation = operation };
}
