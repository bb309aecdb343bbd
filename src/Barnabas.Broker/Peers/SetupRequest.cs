using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>A request with which a connection becomes ready: for the versions, or of a login.</summary>
/// <param name="whenDone">Called on the reactor, and only if there is a response.</param>
internal sealed class SetupRequest<TResponse>(IApiMessage message, Action<TResponse> whenDone)
    : PeerRequest(message.ApiKey)
    where TResponse : class, IMessage<TResponse>, new()
{
    public override TimeSpan Timeout => TimeSpan.FromSeconds(10);

    public override void Write(ReplyBuffer output, short version) => output.Append(message, version);

    public override bool OnResponse(Span<byte> body, short version)
    {
        if (!MessageBytes.TryRead(body.ToArray(), version, out TResponse? response))
        {
            return false;
        }

        whenDone(response);
        return true;
    }

    public override void OnFailure(PeerFailure failure)
    {
        // The channel notifies the requests that wait for the connection.
    }
}
