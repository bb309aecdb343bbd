using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

[Obsolete("Use ControllerQuery.")]
public sealed class ControllerQuestion<TRequest, TResponse>(
    TRequest request,
    Action<TResponse, ErrorCode, string?> fail) : ControllerQuery<TRequest, TResponse>(request, fail)
    where TRequest : class, IApiMessage
    where TResponse : class, IApiMessage, IMessage<TResponse>, new();
