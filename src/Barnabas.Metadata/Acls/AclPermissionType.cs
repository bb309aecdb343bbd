namespace Barnabas.Metadata;

/// <summary>Whether an ACL allows or denies, with the codes of the protocol.</summary>
public enum AclPermissionType : sbyte
{
    Unknown = 0,

    /// <summary>Only in filters.</summary>
    Any = 1,
    Deny = 2,
    Allow = 3,
}
