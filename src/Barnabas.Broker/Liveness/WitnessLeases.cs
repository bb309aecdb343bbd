using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Pings the <see cref="Witnesses"/> of this broker, and collects their leases. It also probes the listeners of the
/// brokers that this one watches, which in a small cluster takes no further requests. On one mailbox.
/// </summary>
/// <param name="listener"><c>inter.broker.listener.name</c>.</param>
/// <param name="timeout"><c>barnabas.silence.timeout.ms</c>.</param>
/// <param name="applied">The latest image that this broker has applied.</param>
/// <param name="renewed">Called when a witness has granted a lease.</param>
internal sealed class WitnessLeases(
    BrokerId self,
    Witness local,
    PeerNetwork network,
    string listener,
    TimeSpan timeout,
    Func<MetadataImage> applied,
    IMailbox mailbox,
    Action renewed)
{
    private readonly List<Link> _links = [];
    private readonly List<Link> _probes = [];
    private object? _checkedBrokers;
    private object? _checkedSubjects;

    public bool HasPeers => _links.Count + _probes.Count > 0;

    /// <summary>The machine of a witness refuses connections, so the network still works.</summary>
    public bool IsRefused => _links.Exists(static link => link.IsRefused);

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
            (_checkedBrokers, _checkedSubjects) = (image.Brokers, null);
            // A new witness reports nobody before the first ping, but it must not revive a lease that has run out.
            Follow(_links, Witnesses.Of(image, self), Until > mailbox.Now ? mailbox.Now + timeout : default);
        }

        if (local.Subjects is var subjects && !ReferenceEquals(subjects, _checkedSubjects))
        {
            _checkedSubjects = subjects;
            Follow(_probes, [.. subjects.Where(subject => !_links.Exists(link => link.LeadsTo(subject)))], default);
        }

        foreach (Link probe in _probes)
        {
            if (!probe.IsRequestInFlight)
            {
                // Without an epoch, the recipient does not begin to watch this broker.
                Ping(probe, epoch: -1);
            }
        }

        foreach (Link link in _links)
        {
            if (!link.IsRequestInFlight && link.LeaseUntil != MonotonicTime.Never)
            {
                Ping(link, epoch);
            }
        }
    }

    private void Follow(List<Link> links, IReadOnlyList<BrokerRegistration> brokers, MonotonicTime initialLease)
    {
        foreach (Link link in links.FindAll(link => !brokers.Any(link.LeadsTo)))
        {
            network.Close(link.Channel);
            links.Remove(link);
        }

        foreach (BrokerRegistration broker in brokers)
        {
            if (!links.Exists(link => link.LeadsTo(broker)) && broker.FindEndpoint(listener) is { } endpoint)
            {
                PeerAddress address = new(broker.Id, endpoint.Host, endpoint.Port);
                links.Add(new Link(broker, network.OpenForPings(self, () => address)) { LeaseUntil = initialLease });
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
            link.IsRefused = !result.HasResponse && result.Failure.Kind == PeerFailureKind.Refused;
            if (result.HasResponse)
            {
                local.OnReached(link.Id, mailbox.Now);
            }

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
        public BrokerId Id => witness.Id;

        public PeerChannel Channel => channel;

        public MonotonicTime LeaseUntil { get; set; }

        public bool IsRequestInFlight { get; set; }

        public bool IsRefused { get; set; }

        /// <summary>In ZooKeeper mode the epoch and the endpoints of a restarted broker arrive separately.</summary>
        public bool LeadsTo(BrokerRegistration broker) =>
            broker.Id == witness.Id
            && broker.Epoch == witness.Epoch
            && broker.Endpoints.SequenceEqual(witness.Endpoints);
    }
}
