using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>What the group coordinator needs to know about a request besides its body.</summary>
internal static class GroupContext
{
    public static Coordination.RequestContext Of(Request request) =>
        new(request.Version, request.ClientId ?? string.Empty, request.Context.ClientHost);

    /// <summary>For requests that can make the coordinator match the regular expressions of a group.</summary>
    public static Coordination.RequestContext OfMember(Request request) =>
        Of(request) with { SeesTopic = request.Visibility(Permission.Topic(AccessOperation.Describe)) };
}
