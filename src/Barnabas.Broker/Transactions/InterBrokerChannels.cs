using System.Collections.Concurrent;

using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// One channel to each other broker, for one kind of request. Kinds do not share channels, because a request waits for
/// those before it, and markers wait for their followers. From any thread.
/// </summary>
/// <param name="purpose">Part of the client id.</param>
/// <param name="listener">The name of the inter-broker listener.</param>
/// <param name="timeout">
/// The timeout of a broker, which also stops waiting for the replication of a marker after this time.
/// </param>
/// <param name="mailbox">Receives the responses.</param>
internal sealed class InterBrokerChannels(
    string purpose, ClusterView cluster, PeerNetwork network, string listener, TimeSpan timeout, IMailbox mailbox)
{
    /// <summary>
    /// Added for the network, so that the broker's own timeout response arrives before this side stops waiting.
    /// </summary>
    private static readonly TimeSpan NetworkDelayMax = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<BrokerId, Lazy<PeerChannel>> _channels = new();

    /// <summary>Answered once; with null if the broker could not be reached or did not respond in time.</summary>
    /// <param name="partitions">
    /// Those that the broker must lead for this request. It fails as soon as they all have other leaders, so that
    /// nobody waits for the timeout of a silent machine.
    /// </param>
    public void Send<TResponse>(
        BrokerId broker,
        IApiMessage request,
        IReplyTo<TResponse?> replyTo,
        IEnumerable<TopicPartition>? partitions = null)
        where TResponse : class, IMessage<TResponse>, new()
    {
        // If two threads created a channel at once, one of them would otherwise stay open unused.
        Lazy<PeerChannel> channel = _channels.GetOrAdd(broker, to => new Lazy<PeerChannel>(
            () => network.Open($"broker-{cluster.Self.Value}-{purpose}", () => AddressOf(to))));
        channel.Value.Send(new PeerCall<TResponse>(
            request, timeout + NetworkDelayMax, mailbox, result => replyTo.Reply(result.Response))
        {
            IsObsolete = partitions is null ? null : () => partitions.All(id => HasOtherLeader(id, broker)),
        });
    }

    private bool HasOtherLeader(TopicPartition id, BrokerId broker) =>
        cluster.Image.Topics.TryGet(id.Topic, out TopicImage? topic)
        && topic.TryGetPartition(id.Partition, out PartitionImage? state)
        && state.HasLeader
        && state.Leader != broker;

    private PeerAddress? AddressOf(BrokerId broker) =>
        ClusterView.AliveEndpoint(cluster.Image, broker, listener) is { } endpoint
            ? new PeerAddress(broker, endpoint.Host, endpoint.Port)
            : null;
}
