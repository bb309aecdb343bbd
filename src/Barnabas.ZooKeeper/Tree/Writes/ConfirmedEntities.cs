using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>
/// The entities for which a command reports success. They get a notice even if their znodes do not change, because
/// those may have been written without one, so that the brokers use other values.
/// </summary>
public static class ConfirmedEntities
{
    /// <param name="command">It has been decided.</param>
    /// <param name="inForce">The broker's image, which may have ACLs that the tree lacks.</param>
    public static IEnumerable<string> Of(ControllerCommand command, MetadataImage inForce) =>
        PathsOf(command.Message, command.ResponseMessage, inForce).OfType<string>();

    private static IEnumerable<string?> PathsOf(IApiMessage request, IApiMessage response, MetadataImage inForce) =>
        (request, response) switch
        {
            (AlterConfigsRequest { ValidateOnly: false }, AlterConfigsResponse results) => results.Responses
                .Where(static result => result.ErrorCode == 0)
                .Select(static result => EntityScope.PathOf(result.ResourceType, result.ResourceName)),
            (IncrementalAlterConfigsRequest { ValidateOnly: false }, IncrementalAlterConfigsResponse results) =>
                results.Responses
                    .Where(static result => result.ErrorCode == 0)
                    .Select(static result => EntityScope.PathOf(result.ResourceType, result.ResourceName)),
            (AlterClientQuotasRequest { ValidateOnly: false }, AlterClientQuotasResponse results) => results.Entries
                .Where(static result => result.ErrorCode == 0)
                .Select(static result => EntityPaths.Of(new ClientQuotaKey(
                    result.Entity.ConvertAll(static part => KeyValuePair.Create(part.EntityType, part.EntityName)),
                    ""))),
            (CreateAclsRequest acls, CreateAclsResponse results) => acls.Creations
                .Where((_, index) => results.Results[index].ErrorCode == 0)
                .Select(static acl => EntityPaths.OfAcls(acl.ResourceType, acl.ResourcePatternType, acl.ResourceName)),
            (DeleteAclsRequest acls, DeleteAclsResponse results) => acls.Filters
                .Where((_, index) => results.FilterResults[index].ErrorCode == 0)
                .Select(DeleteAclsCommand.FilterOf)
                .SelectMany(inForce.AclIndex.Matching)
                .Select(static acl =>
                    EntityPaths.OfAcls((sbyte)acl.ResourceType, (sbyte)acl.PatternType, acl.ResourceName)),
            _ => [],
        };
}
