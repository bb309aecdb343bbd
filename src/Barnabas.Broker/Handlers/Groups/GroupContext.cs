namespace Barnabas.Broker;

/// <summary>What the group coordinator needs to know about a request besides its body.</summary>
internal static class GroupContext
{
    public static Coordination.RequestContext Of(Request request) =>
        new(request.Version, request.ClientId ?? string.Empty, request.Context.ClientHost);
}
