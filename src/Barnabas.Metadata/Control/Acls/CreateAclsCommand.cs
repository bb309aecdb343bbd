using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Creates ACLs (KIP-140). One that exists already counts as created.</summary>
public sealed class CreateAclsCommand(CreateAclsRequest request)
    : ControllerCommand<CreateAclsRequest, CreateAclsResponse>(request)
{
    public override ErrorCode Error => ErrorOf(Response.Results, static result => result.ErrorCode);

    public override void Fail(ErrorCode error, string? message) =>
        Response.Results = Request.Creations.ConvertAll(_ => Result(error, message));

    internal override void Decide(ControllerStep step)
    {
        HashSet<AccessControlEntry> created = [];
        foreach (CreateAclsRequest.AclCreation requested in Request.Creations)
        {
            AccessControlEntry entry = new(
                (ResourceType)requested.ResourceType,
                requested.ResourceName,
                (PatternType)requested.ResourcePatternType,
                requested.Principal,
                requested.Host,
                (AccessOperation)requested.Operation,
                (AclPermissionType)requested.PermissionType);
            CreateAclsResponse.AclCreationResult result = Check(step, entry);
            Response.Results.Add(result);
            if (result.ErrorCode == 0 && !step.Image.AclIndex.Contains(entry) && created.Add(entry))
            {
                step.Add(entry.ToRecord(Uuid.Random(step.Entropy)), 0);
            }
        }
    }

    private static CreateAclsResponse.AclCreationResult Check(ControllerStep step, AccessControlEntry entry)
    {
        if (ProblemOf(entry) is { } problem)
        {
            return Result(ErrorCode.InvalidRequest, problem);
        }

        if (!entry.Host.Contains('/', StringComparison.Ordinal))
        {
            return Result(ErrorCode.None, string.Empty);
        }

        // Older nodes would compare the range as text, and never match it.
        if (step.Image.Version is not { HasAclHostRanges: true })
        {
            return Result(
                ErrorCode.UnsupportedVersion, "Hosts in CIDR notation need metadata.version 4.4-IV1 or higher.");
        }

        return HostRange.TryParse(entry.Host, out _)
            ? Result(ErrorCode.None, string.Empty)
            : Result(
                ErrorCode.InvalidRequest,
                $"Invalid CIDR notation '{entry.Host}': expected a range such as 10.0.0.0/8 or 2001:db8::/32.");
    }

    private static string? ProblemOf(AccessControlEntry entry) => entry switch
    {
        { ResourceType: <= ResourceType.Any or > ResourceType.User } => $"Invalid resource type {entry.ResourceType}",
        { ResourceType: ResourceType.Cluster, ResourceName: not Permission.ClusterName } =>
            $"The only valid name for the CLUSTER resource is {Permission.ClusterName}",
        { ResourceName: "" } => "Invalid empty resource name",
        { PatternType: not (PatternType.Literal or PatternType.Prefixed) } =>
            $"Invalid pattern type {entry.PatternType}: an ACL is literal or prefixed",
        { Operation: <= AccessOperation.Any or > AccessOperation.TwoPhaseCommit } =>
            $"Invalid operation {entry.Operation}",
        { PermissionType: not (AclPermissionType.Allow or AclPermissionType.Deny) } =>
            $"Invalid permission type {entry.PermissionType}: an ACL allows or denies",
        _ when !entry.Principal.Contains(':', StringComparison.Ordinal) =>
            $"Could not parse principal from `{entry.Principal}`: expected a type and a name, such as User:alice",
        { Host: "" } => "The host must not be empty: use * for all hosts",
        _ => null,
    };

    private static CreateAclsResponse.AclCreationResult Result(ErrorCode error, string? message) =>
        new() { ErrorCode = (short)error, ErrorMessage = message };
}
