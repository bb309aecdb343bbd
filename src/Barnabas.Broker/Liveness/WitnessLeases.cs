using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Pings the <see cref="Witnesses"/> of this broker, and collects their leases. On one mailbox.</summary>
/// <param name="listener"><c>inter.broker.listener.name</c>.</param>
/// <param name="timeout"><c>barnabas.silence.timeout.ms</c>.</param>
/// <param name="applied">The latest image that this broker has applied.</param>
/// <param name="renewed">Called when a witness has granted a lease.</param>
internal sealed class WitnessLeases(
    BrokerId self,
    PeerNetwork network,
    string listener,
    TimeSpan timeout,
    Func<MetadataImage> applied,
    IMailbox mailbox,
    Action renewed)
{
    private readonly List<Link> _links = [];
    private object? _checkedBrokers;

    public bool HasWitnesses => _links.Count > 0;

    /// <summary>
    /// Until when at most one witness can have reported this broker, which is too few to move its leaderships.
    /// </summary>
    public MonotonicTime Until
    {
        get
        {
            long first = MonotonicTime.Never.Ticks;
            long second = first;
            foreach (Link link in _links)
            {
                second = Math.Min(second, Math.Max(first, link.LeaseUntil.Ticks));
                first = Math.Min(first, link.LeaseUntil.Ticks);
            }

            return new MonotonicTime(second);
        }
    }

    /// <param name="epoch">The epoch of this broker.</param>
    public void Tick(long epoch)
    {
        MetadataImage image = applied();
        if (!ReferenceEquals(image.Brokers, _checkedBrokers))
        {
            _checkedBrokers = image.Brokers;
            Follow(Witnesses.Of(image, self));
        }

        foreach (Link link in _links)
        {
            if (!link.IsRequestInFlight && link.LeaseUntil != MonotonicTime.Never)
            {
                Ping(link, epoch);
            }
        }
    }

    private void Follow(IReadOnlyList<BrokerRegistration> witnesses)
    {
        // A new witness reports nobody before the first ping, but it must not revive a lease that has run out.
        MonotonicTime initial = Until > mailbox.Now ? mailbox.Now + timeout : default;
        foreach (Link link in _links.FindAll(link => !witnesses.Any(link.LeadsTo)))
        {
            network.Close(link.Channel);
            _links.Remove(link);
        }

        foreach (BrokerRegistration witness in witnesses)
        {
            if (!_links.Exists(link => link.LeadsTo(witness)) && witness.FindEndpoint(listener) is { } endpoint)
            {
                PeerAddress address = new(witness.Id, endpoint.Host, endpoint.Port);
                _links.Add(new Link(witness, network.OpenForPings(self, () => address)) { LeaseUntil = initial });
            }
        }
    }

    private void Ping(Link link, long epoch)
    {
        // The response may wait while this process is paused, so the lease counts from now.
        MonotonicTime sentAt = mailbox.Now;
        link.IsRequestInFlight = true;
        DescribeClusterRequest ping = new() { PingBrokerId = self.Value, PingBrokerEpoch = epoch };
        link.Channel.Send(new PeerCall<DescribeClusterResponse>(ping, timeout * 4, mailbox, result =>
        {
            link.IsRequestInFlight = false;
            if (result.Response is { ErrorCode: 0, LeaseMs: not 0 } lease
                && lease.LeaseMetadataOffset <= applied().Offset)
            {
                // Apache Kafka, an earlier release or a broker without the detection never reports anybody.
                link.LeaseUntil =
                    lease.LeaseMs < 0 ? MonotonicTime.Never : sentAt + TimeSpan.FromMilliseconds(lease.LeaseMs);
                renewed();
            }
        }));
    }

    private sealed class Link(BrokerRegistration witness, PeerChannel channel)
    {
        public PeerChannel Channel => channel;

        public MonotonicTime LeaseUntil { get; set; }

        public bool IsRequestInFlight { get; set; }

        public bool LeadsTo(BrokerRegistration broker) => broker.Id == witness.Id && broker.Epoch == witness.Epoch;
    }
}
