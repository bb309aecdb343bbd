using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Reads from replicas of other brokers as a consumer, which followers serve too (KIP-392).</summary>
internal sealed class ReplicaPeers(ClusterView cluster, PeerNetwork network, string listener, IMailbox mailbox)
{
    /// <summary>The replica id of a reader that any replica answers, also while the partition has no leader.</summary>
    public const int DebuggingConsumer = -2;

    /// <summary>The last version with topic names.</summary>
    private const short FetchVersion = 12;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<BrokerId, PeerChannel> _channels = [];

    /// <summary>On the mailbox, as is the callback, which gets null if there was no response.</summary>
    public void Fetch(BrokerId broker, FetchRequest request, Action<FetchResponse?> whenDone)
    {
        if (!_channels.TryGetValue(broker, out PeerChannel? channel))
        {
            channel = _channels[broker] = network.Open($"broker-{cluster.Self}-comparison", () => AddressOf(broker));
        }

        channel.Send(
            new PeerCall<FetchResponse>(request, Timeout, mailbox, result => whenDone(result.Response), FetchVersion));
    }

    private PeerAddress? AddressOf(BrokerId broker) =>
        ClusterView.AliveEndpoint(cluster.Image, broker, listener) is { } endpoint
            ? new PeerAddress(broker, endpoint.Host, endpoint.Port)
            : null;
}
