namespace Barnabas.Metadata;

/// <summary>How the name in an ACL is compared with that of a resource (KIP-290).</summary>
public enum PatternType : sbyte
{
    Unknown = 0,

    /// <summary>Only in filters: ACLs of either type with exactly this name.</summary>
    Any = 1,

    /// <summary>Only in filters: all ACLs that apply to a resource of this name.</summary>
    Match = 2,

    /// <summary>The same name; <c>*</c> matches every name.</summary>
    Literal = 3,
    Prefixed = 4,
}
