namespace Barnabas.Metadata;

/// <summary>Selects ACLs for DescribeAcls and DeleteAcls. Null and <c>Any</c> match everything.</summary>
public sealed record AccessControlFilter(
    ResourceType ResourceType,
    string? ResourceName,
    PatternType PatternType,
    string? Principal,
    string? Host,
    AccessOperation Operation,
    AclPermissionType PermissionType)
{
    /// <summary>Null if all codes of the filter are known.</summary>
    public string? Problem =>
        ResourceType is < ResourceType.Any or > ResourceType.User
        || PatternType is < PatternType.Any or > PatternType.Prefixed
            ? "The filter has an unknown resource type or pattern type."
        : Operation is < AccessOperation.Any or > AccessOperation.TwoPhaseCommit
        || PermissionType is < AclPermissionType.Any or > AclPermissionType.Allow
            ? "The filter has an unknown operation or permission type."
        : null;

    public bool Matches(AccessControlEntry entry) =>
        (ResourceType == ResourceType.Any || ResourceType == entry.ResourceType)
        && (PatternType is PatternType.Any or PatternType.Match || PatternType == entry.PatternType)
        && (Operation == AccessOperation.Any || Operation == entry.Operation)
        && (PermissionType == AclPermissionType.Any || PermissionType == entry.PermissionType)
        && (Principal is null || Principal == entry.Principal)
        && (Host is null || Host == entry.Host)
        && MatchesName(entry);

    private bool MatchesName(AccessControlEntry entry) =>
        ResourceName is null
        || ResourceName == entry.ResourceName
        || (PatternType == PatternType.Match
            && (entry.PatternType == PatternType.Prefixed
                ? ResourceName.StartsWith(entry.ResourceName, StringComparison.Ordinal)
                : entry.ResourceName == AccessControlEntry.Wildcard));
}
