using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>The ACLs to add to a resource, or to remove from it.</summary>
/// <param name="Acls">Empty to remove all.</param>
internal sealed record AclChange(AclFilter Resource, List<AclBinding> Acls)
{
    public IEnumerable<AclFilter> Filters() => Acls
        .Select(acl => Resource with
        {
            Principal = acl.Principal,
            Host = acl.Host,
            Operation = acl.Operation,
            Permission = acl.Permission,
        })
        .DefaultIfEmpty(Resource);
}
