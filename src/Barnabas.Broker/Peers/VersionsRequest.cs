using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Asks a node for its supported versions. The first request on each connection.</summary>
internal sealed class VersionsRequest(Action<ApiVersionsResponse> whenDone) : PeerRequest(ApiKey.ApiVersions)
{
    public static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    public override TimeSpan Timeout => HandshakeTimeout;

    public override void Write(ReplyBuffer output, short version) => output.Append(
        new ApiVersionsRequest { ClientSoftwareName = "barnabas", ClientSoftwareVersion = "node" }, version);

    public override bool OnResponse(Span<byte> body, short version)
    {
        if (!MessageBytes.TryRead(body.ToArray(), version, out ApiVersionsResponse? response))
        {
            return false;
        }

        whenDone(response);
        return true;
    }

    public override void OnFailure(PeerFailure failure)
    {
        // The channel notifies the requests that wait for the versions.
    }
}
