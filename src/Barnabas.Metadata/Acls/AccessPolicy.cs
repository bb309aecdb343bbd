using System.Net;

namespace Barnabas.Metadata;

/// <summary>
/// The decisions of Kafka's standard authorizer: a super user may do everything; otherwise an ACL that denies wins over
/// one that allows, and without either the operation is denied. Pure.
/// </summary>
/// <param name="superUsers">Principals such as <c>User:admin</c> or <c>Group:operators</c>.</param>
/// <param name="allowsWithoutAcls">Everybody may use a resource that has no ACLs at all.</param>
public sealed class AccessPolicy(IEnumerable<string> superUsers, bool allowsWithoutAcls)
{
    /// <summary>What precedes the name of a group in the principal of an ACL.</summary>
    public const string GroupPrefix = "Group:";

    private readonly HashSet<string> _superUsers = new(superUsers, StringComparer.Ordinal);

    /// <param name="principal">Type and name, such as <c>User:alice</c>.</param>
    /// <param name="groups">The names of its groups, without a type.</param>
    public Requester Identify(string principal, IEnumerable<string> groups, IPAddress address)
    {
        List<string> principals = [.. groups.Select(static group => GroupPrefix + group)];
        bool isSuperUser = _superUsers.Contains(principal) || principals.Exists(_superUsers.Contains);
        return new Requester(principal, principals, address, isSuperUser);
    }

    /// <param name="name">The name of the resource in UTF-8.</param>
    public AccessDecision Decide(AclIndex acls, Requester requester, Permission permission, ReadOnlySpan<byte> name)
    {
        if (requester.IsSuperUser)
        {
            return new AccessDecision(AccessReason.SuperUser);
        }

        if (acls.Find(requester, permission, name, out bool hasAcls) is { } rule)
        {
            return new AccessDecision(rule.IsDeny ? AccessReason.DenyingAcl : AccessReason.AllowingAcl, rule.Entry);
        }

        if (hasAcls)
        {
            return new AccessDecision(AccessReason.NoMatchingAcl);
        }

        return new AccessDecision(allowsWithoutAcls ? AccessReason.AllowedWithoutAcls : AccessReason.NoAcls);
    }

    /// <summary>
    /// Decides whether the operation is allowed on at least one resource of its type (KIP-679). May visit all ACLs.
    /// </summary>
    public AccessDecision DecideForAnyName(AclIndex acls, Requester requester, Permission permission)
    {
        // Only the wildcard applies to the empty name.
        AccessDecision ofAll = Decide(acls, requester, permission, []);
        if (ofAll.IsAllowed || ofAll.Reason == AccessReason.DenyingAcl)
        {
            return ofAll;
        }

        return acls.FindForAnyName(requester, permission) is { } rule
            ? new AccessDecision(AccessReason.AllowingAcl, rule.Entry)
            : new AccessDecision(AccessReason.NoMatchingAcl);
    }
}
