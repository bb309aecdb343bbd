using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>A <see cref="PendingRequest"/> whose response is a <typeparamref name="TResponse"/>.</summary>
internal sealed class PendingRequestOf<TResponse>(
    ApiKeyFacts api, short version, MonotonicTime begun, TimeSpan timeout, bool inline)
    : PendingRequest(api, version, begun, timeout)
    where TResponse : class, IMessage<TResponse>, new()
{
    // Inline continuations belong to this client, are short, and must run in the order of the responses.
    private readonly TaskCompletionSource<TResponse> _completion = new(
        inline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    private TResponse? _response;

    public Task<TResponse> Task => _completion.Task;

    public override Task Completion => _completion.Task;

    public override bool TryRead(ref KafkaReader body)
    {
        short version = Version;
        if (Api.Key == ApiKey.ApiVersions && PeekError(body) == ErrorCode.UnsupportedVersion)
        {
            // KIP-511: a broker that does not support the requested version answers with version 0, which contains the
            // range that it does support.
            version = 0;
        }

        TResponse response = new();
        response.Read(ref body, version);
        if (body.Failed)
        {
            return false;
        }

        ThrottleTimeMs = (response as IThrottledResponse)?.ThrottleTimeMs ?? 0;
        _response = response;
        return true;
    }

    public override void Complete() => _completion.TrySetResult(_response ?? new TResponse());

    public override void Fail(KafkaException error) => _completion.TrySetException(error);

    // The reader is passed by value, so the caller's position does not change.
    private static ErrorCode PeekError(KafkaReader body) => (ErrorCode)body.ReadInt16();
}
