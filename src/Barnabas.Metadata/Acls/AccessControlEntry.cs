using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>An ACL: it allows or denies a principal at a host an operation on the resources of a pattern.</summary>
/// <param name="Principal">Type and name, such as <c>User:alice</c>; <c>User:*</c> is everybody.</param>
/// <param name="Host">An IP address, a range in CIDR notation, or <c>*</c>.</param>
public sealed record AccessControlEntry(
    ResourceType ResourceType,
    string ResourceName,
    PatternType PatternType,
    string Principal,
    string Host,
    AccessOperation Operation,
    AclPermissionType PermissionType)
{
    /// <summary>As a literal resource name or as a host: every one.</summary>
    public const string Wildcard = "*";

    public const string Everybody = "User:*";

    public static AccessControlEntry Of(AccessControlEntryRecord record) => new(
        (ResourceType)record.ResourceType,
        record.ResourceName,
        (PatternType)record.PatternType,
        record.Principal,
        record.Host,
        (AccessOperation)record.Operation,
        (AclPermissionType)record.PermissionType);

    public AccessControlEntryRecord ToRecord(Uuid id) => new()
    {
        Id = id,
        ResourceType = (sbyte)ResourceType,
        ResourceName = ResourceName,
        PatternType = (sbyte)PatternType,
        Principal = Principal,
        Host = Host,
        Operation = (sbyte)Operation,
        PermissionType = (sbyte)PermissionType,
    };
}
