using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Sends a command to another node's controller. <paramref name="whenDone"/> is called on <paramref name="mailbox"/>,
/// exactly once: with the body of the response and its version, or with a failure.
/// </summary>
internal sealed class CommandRequest(
    IApiMessage message,
    TimeSpan timeout,
    IMailbox mailbox,
    Action<PeerFailure?, ReadOnlyMemory<byte>, short> whenDone) : PeerRequest(message.ApiKey)
{
    public override TimeSpan Timeout => timeout;

    public override void Write(ReplyBuffer output, short version) => output.Append(message, version);

    public override bool OnResponse(Span<byte> body, short version)
    {
        mailbox.Post(new Done(whenDone, null, body.ToArray(), version));
        return true;
    }

    public override void OnFailure(PeerFailure failure) => mailbox.Post(new Done(whenDone, failure, default, 0));

    private sealed class Done(
        Action<PeerFailure?, ReadOnlyMemory<byte>, short> whenDone,
        PeerFailure? failure,
        ReadOnlyMemory<byte> body,
        short version) : WorkItem
    {
        public override void Run() => whenDone(failure, body, version);
    }
}
