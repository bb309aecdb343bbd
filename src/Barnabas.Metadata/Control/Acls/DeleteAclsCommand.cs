using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Deletes the ACLs that match any of the filters (KIP-140), all of them atomically.</summary>
public sealed class DeleteAclsCommand(DeleteAclsRequest request)
    : ControllerCommand<DeleteAclsRequest, DeleteAclsResponse>(request)
{
    /// <summary>A filter without a name is compared with every ACL, while the controller does nothing else.</summary>
    private const int ComparisonsMax = 10_000_000;

    /// <summary>The response repeats an ACL for each filter that matches it.</summary>
    private const int MatchesMax = 100_000;

    public override ErrorCode Error => ErrorOf(Response.FilterResults, static result => result.ErrorCode);

    public override void Fail(ErrorCode error, string? message) =>
        Response.FilterResults = Request.Filters.ConvertAll(_ => Result(error, message));

    internal override void Decide(ControllerStep step)
    {
        HashSet<Uuid> deleted = [];
        int comparisons = 0;
        int matches = 0;
        foreach (AccessControlFilter filter in Request.Filters.Select(FilterOf))
        {
            if (filter.Problem is { } problem)
            {
                Response.FilterResults.Add(Result(ErrorCode.InvalidRequest, problem));
                continue;
            }

            DeleteAclsResponse.DeleteAclsFilterResult result = Result(ErrorCode.None, null);
            Response.FilterResults.Add(result);
            foreach (AclRule rule in step.Image.AclIndex.Candidates(filter))
            {
                Require(++comparisons <= ComparisonsMax && matches <= MatchesMax, "Send fewer filters at once.");
                if (!filter.Matches(rule.Entry))
                {
                    continue;
                }

                matches++;
                result.MatchingAcls.Add(Describe(rule.Entry));
                if (deleted.Add(rule.Id))
                {
                    int most = step.Options.RecordsPerRequestMax;
                    Require(deleted.Count <= most, $"At most {most} can be deleted at once: use narrower filters.");
                    step.Add(new RemoveAccessControlEntryRecord { Id = rule.Id }, 0);
                }
            }
        }
    }

    private static void Require(bool isWithinLimit, string advice)
    {
        if (!isWithinLimit)
        {
            throw new ControllerException(ErrorCode.InvalidRequest, $"The request concerns too many ACLs. {advice}");
        }
    }

    public static AccessControlFilter FilterOf(DeleteAclsRequest.DeleteAclsFilter requested) => new(
        (ResourceType)requested.ResourceTypeFilter,
        requested.ResourceNameFilter,
        (PatternType)requested.PatternTypeFilter,
        requested.PrincipalFilter,
        requested.HostFilter,
        (AccessOperation)requested.Operation,
        (AclPermissionType)requested.PermissionType);

    private static DeleteAclsResponse.DeleteAclsMatchingAcl Describe(AccessControlEntry entry) => new()
    {
        ErrorMessage = null,
        ResourceType = (sbyte)entry.ResourceType,
        ResourceName = entry.ResourceName,
        PatternType = (sbyte)entry.PatternType,
        Principal = entry.Principal,
        Host = entry.Host,
        Operation = (sbyte)entry.Operation,
        PermissionType = (sbyte)entry.PermissionType,
    };

    private static DeleteAclsResponse.DeleteAclsFilterResult Result(ErrorCode error, string? message) =>
        new() { ErrorCode = (short)error, ErrorMessage = message };
}
