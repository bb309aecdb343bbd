using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Counts the frames of channels to other nodes, with their length fields. From any thread.</summary>
public sealed class PeerTraffic
{
    public Counter Requests { get; } = new();

    public Counter RequestBytes { get; } = new();

    public Counter Responses { get; } = new();

    public Counter ResponseBytes { get; } = new();

    internal void OnRequest(int bytes)
    {
        Requests.Increment();
        RequestBytes.Add(bytes);
    }

    internal void OnResponse(long bytes)
    {
        Responses.Increment();
        ResponseBytes.Add(bytes);
    }
}
