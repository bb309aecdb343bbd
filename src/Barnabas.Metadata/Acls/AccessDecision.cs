namespace Barnabas.Metadata;

/// <summary>The result of an authorization.</summary>
/// <param name="Acl">The ACL that decided; null if none did.</param>
public readonly record struct AccessDecision(AccessReason Reason, AccessControlEntry? Acl = null)
{
    public bool IsAllowed =>
        Reason is AccessReason.AllowingAcl or AccessReason.AllowedWithoutAcls or AccessReason.SuperUser;
}
