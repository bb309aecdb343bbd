using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>A read-only request to the active controller, forwarded from another node.</summary>
/// <param name="fail">Sets an error of the whole response.</param>
public class ControllerQuery<TRequest, TResponse>(
    TRequest request,
    Action<TResponse, ErrorCode, string?> fail) : ControllerCommand<TRequest, TResponse>(request)
    where TRequest : class, IApiMessage
    where TResponse : class, IApiMessage, IMessage<TResponse>, new()
{
    /// <summary>None: a question is not asked again, because this node may have become the one to answer it.</summary>
    public override ErrorCode Error => ErrorCode.None;

    public override void Fail(ErrorCode error, string? message) => fail(Response, error, message);

    // This node has become the active controller since then: a retry is answered here.
    internal override void Decide(ControllerStep step) => throw new ControllerException(
        ErrorCode.NotController, "The active controller has changed.");
}
