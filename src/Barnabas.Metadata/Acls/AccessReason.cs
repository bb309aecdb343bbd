namespace Barnabas.Metadata;

/// <summary>Why an operation is allowed or denied.</summary>
public enum AccessReason
{
    /// <summary>Denied: the resource has ACLs, but none of them applies.</summary>
    NoMatchingAcl,

    /// <summary>Denied: the resource has no ACLs.</summary>
    NoAcls,

    /// <summary>Denied: the node has not loaded the ACLs yet.</summary>
    NotLoaded,
    DenyingAcl,
    AllowingAcl,

    /// <summary>Allowed: the resource has no ACLs, and <c>allow.everyone.if.no.acl.found</c> is set.</summary>
    AllowedWithoutAcls,
    SuperUser,
}
