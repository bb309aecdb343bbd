using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>DescribeAcls (29): the ACLs that match a filter (KIP-140), as this node enforces them.</summary>
internal sealed class DescribeAclsHandler : MessageHandler<DescribeAclsRequest>
{
    public override ApiKey Api => ApiKey.DescribeAcls;

    protected override AccessRule<DescribeAclsRequest> Requires => OnCluster(
        AccessOperation.Describe, static (_, error) => Refuse((ErrorCode)error, Needs(AccessOperation.Describe)));

    protected override bool IsLong(short version, DescribeAclsRequest message) => true;

    protected override void Handle(Request request, DescribeAclsRequest message)
    {
        AccessControlFilter filter = new(
            (ResourceType)message.ResourceTypeFilter,
            message.ResourceNameFilter,
            (PatternType)message.PatternTypeFilter,
            message.PrincipalFilter,
            message.HostFilter,
            (AccessOperation)message.Operation,
            (AclPermissionType)message.PermissionType);
        request.Reply(
            request.Authorizer is not { } authorizer ? Refuse(ErrorCode.SecurityDisabled, AclRequests.NoAuthorizer)
            : filter.Problem is { } problem ? Refuse(ErrorCode.InvalidRequest, problem)
            : Describe(authorizer.Acls.Matching(filter)));
    }

    private static DescribeAclsResponse Describe(IEnumerable<AccessControlEntry> acls) => new()
    {
        Resources =
        [
            .. acls.GroupBy(static acl => (acl.ResourceType, acl.ResourceName, acl.PatternType))
                .Select(static pattern => new DescribeAclsResponse.DescribeAclsResource
                {
                    ResourceType = (sbyte)pattern.Key.ResourceType,
                    ResourceName = pattern.Key.ResourceName,
                    PatternType = (sbyte)pattern.Key.PatternType,
                    Acls = [.. pattern.Select(Describe)],
                }),
        ],
    };

    private static DescribeAclsResponse.AclDescription Describe(AccessControlEntry acl) => new()
    {
        Principal = acl.Principal,
        Host = acl.Host,
        Operation = (sbyte)acl.Operation,
        PermissionType = (sbyte)acl.PermissionType,
    };

    private static DescribeAclsResponse Refuse(ErrorCode error, string message) =>
        new() { ErrorCode = (short)error, ErrorMessage = message };
}
