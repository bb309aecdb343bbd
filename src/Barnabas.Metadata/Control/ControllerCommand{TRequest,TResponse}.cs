using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>A command that corresponds to a request of the Kafka protocol.</summary>
/// <param name="request">Must not be changed any more.</param>
public abstract class ControllerCommand<TRequest, TResponse>(TRequest request) : ControllerCommand
    where TRequest : class, IApiMessage
    where TResponse : class, IApiMessage, IMessage<TResponse>, new()
{
    public TResponse Response { get; private set; } = new();

    public sealed override IApiMessage Message => request;

    private protected sealed override IApiMessage UntypedResponse => Response;

    protected TRequest Request => request;

    public sealed override bool TryTake(ReadOnlyMemory<byte> answer, short version)
    {
        if (!MessageBytes.TryRead(answer, version, out TResponse? response))
        {
            return false;
        }

        Response = response;
        return true;
    }

    internal sealed override void Reset() => Response = new TResponse();

    protected static ErrorCode ErrorOf<T>(List<T> results, Func<T, short> error) =>
        results.Count == 0 ? ErrorCode.None : (ErrorCode)error(results[0]);
}
