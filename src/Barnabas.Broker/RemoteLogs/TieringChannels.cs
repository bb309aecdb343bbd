using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The connections of tiered storage to the brokers, this one included. On the tiering mailbox.</summary>
internal sealed class TieringChannels(ClusterView cluster, PeerNetwork peers, string listener)
{
    private readonly Dictionary<(BrokerId Broker, string Purpose), PeerChannel> _channels = [];

    /// <summary>Each purpose has its own connection, because a request waits for those before it.</summary>
    public PeerChannel To(BrokerId broker, string purpose)
    {
        if (!_channels.TryGetValue((broker, purpose), out PeerChannel? channel))
        {
            channel = peers.Open($"broker-{cluster.Self}-tiering-{purpose}", () => AddressOf(broker));
            _channels.Add((broker, purpose), channel);
        }

        return channel;
    }

    private PeerAddress? AddressOf(BrokerId broker) =>
        ClusterView.AliveEndpoint(cluster.Image, broker, listener) is { } at ? new(broker, at.Host, at.Port) : null;
}
