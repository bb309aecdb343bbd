using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>A rule that is applied to a decoded request before its handler sees it.</summary>
/// <param name="screen">See <see cref="Screen"/>.</param>
internal sealed class AccessRule<TRequest>(
    Func<Request, TRequest, IApiMessage?> screen, params Permission[] permissions) : AccessRule(permissions)
{
    /// <summary>
    /// Returns the response if the whole request is refused. Otherwise the denied items have been removed from the
    /// message, and their errors will be added to the handler's response. Does nothing without an authorizer.
    /// </summary>
    public IApiMessage? Screen(Request request, TRequest message) =>
        request.Authorizer is null ? null : screen(request, message);
}
