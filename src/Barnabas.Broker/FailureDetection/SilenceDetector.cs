using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Drives this node's part in the detection of silent machines, and passes its own lease to its partitions. It runs on
/// a reactor, where pings are received too, so a stalled node knows that it could not have received any.
/// </summary>
internal sealed class SilenceDetector : TimerItem
{
    private const int PingsPerTimeout = 5;

    /// <summary>Witnesses may still have the default timeout, as during a rolling restart that raises it.</summary>
    private static readonly TimeSpan PingIntervalMax = TimeSpan.FromMilliseconds(100);

    /// <summary>The interval while there is nobody to ping, as on a single node.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);

    private readonly IReactor _reactor;
    private readonly QuorumSettings _settings;
    private readonly ControllerWatch? _controller;
    private readonly WitnessLeases _leases;
    private LocalBroker? _broker;
    private MonotonicTime _dueAt;
    private MonotonicTime _doubtEndsAt = MonotonicTime.Never;

    /// <param name="committed">The latest committed image.</param>
    /// <param name="applied">The latest image that this node has applied.</param>
    public SilenceDetector(
        NodeConfiguration configuration,
        Func<MetadataImage> committed,
        Func<MetadataImage> applied,
        PeerNetwork peers,
        NodeSeams seams,
        Action<string> log)
    {
        _reactor = seams.Network.Reactors[0];
        _settings = configuration.Quorum;
        BrokerId self = new(configuration.NodeId);
        TimeSpan timeout = _settings.SilenceTimeout;
        Witness = new(self, timeout, seams.Time, committed, log) { UsesZooKeeper = configuration.IsZooKeeperMode };
        _leases = new WitnessLeases(
            self, Witness, peers, configuration.InterBrokerListenerName, timeout, applied, _reactor, PublishLease);
    }

    /// <summary>In KRaft mode, where it also watches the active controller.</summary>
    public SilenceDetector(
        NodeConfiguration configuration, MetadataQuorum quorum, PeerNetwork peers, NodeSeams seams, Action<string> log)
        : this(configuration, () => quorum.CommittedImage, () => quorum.Image, peers, seams, log)
    {
        BrokerId self = new(configuration.NodeId);
        _controller = new(self, quorum, peers, _settings.SilenceTimeout, _settings.FetchTimeout, _reactor);
    }

    public Witness Witness { get; }

    private TimeSpan PingInterval =>
        new(Math.Min(_settings.SilenceTimeout.Ticks / PingsPerTimeout, PingIntervalMax.Ticks));

    /// <summary>From any thread.</summary>
    public void Start() => _reactor.Post(new ActionItem(() => Arm(TimeSpan.Zero)));

    /// <summary>This node's broker is about to register. From any thread.</summary>
    /// <param name="epoch">Its epoch; -1 while it has none.</param>
    public void AddBroker(Func<long> epoch, BrokerStandings standings, LocalTopics topics, ClusterView cluster) =>
        _reactor.Post(new ActionItem(() => _broker = new LocalBroker(epoch, standings, topics, cluster)));

    /// <summary>From any thread.</summary>
    public void Stop() => _reactor.Post(new ActionItem(() => _reactor.Disarm(this)));

    public override void Fire()
    {
        MonotonicTime now = _reactor.Now;
        TimeSpan delay = now - _dueAt;
        _controller?.Tick(now, delay);
        Witness.Tick(now, delay);
        if (_broker?.Epoch() is >= 0 and long epoch)
        {
            _leases.Tick(epoch);
            PublishLease();
        }

        Arm(_controller is { IsWatching: true } || _leases.HasPeers ? PingInterval : IdleInterval);
    }

    private void Arm(TimeSpan interval)
    {
        _dueAt = _reactor.Now + interval;
        _reactor.Arm(this, interval);
    }

    /// <summary>
    /// Without a lease, acks=1 waits for the followers. A broker that has run for a whole session timeout without one
    /// may be the only survivor, and acknowledges alone again, as Apache Kafka does throughout.
    /// </summary>
    private void PublishLease()
    {
        (MonotonicTime now, MonotonicTime until) = (_reactor.Now, _leases.Until);
        bool wasPaused = now - _dueAt >= _settings.SilenceTimeout;
        if (until > now || wasPaused)
        {
            _doubtEndsAt = MonotonicTime.Never;
        }
        else if (_doubtEndsAt == MonotonicTime.Never)
        {
            _doubtEndsAt = now + _settings.BrokerSessionTimeout;
        }

        BrokerStandings standings = _broker!.Standings;
        _broker.Cluster.IsCutOff = now - until >= _settings.SilenceTimeout && !_leases.IsRefused;
        bool wereHeldBack = standings.AcknowledgesAloneUntil <= now;
        standings.WitnessedUntil = until;
        standings.AcknowledgesAloneUntil = now >= _doubtEndsAt ? now + _settings.SilenceTimeout : until;
        if (wereHeldBack && standings.AcknowledgesAloneUntil > now)
        {
            NotifyProducers(_broker.Topics);
        }
    }

    private static void NotifyProducers(LocalTopics topics)
    {
        foreach (Partition partition in topics.Partitions())
        {
            if (partition is { IsOnline: true, Leadership.IsLocal: true }
                && partition.Log.HighWatermark < partition.Log.LogEndOffset)
            {
                partition.NotifyWaiters();
            }
        }
    }

    private sealed record LocalBroker(
        Func<long> Epoch, BrokerStandings Standings, LocalTopics Topics, ClusterView Cluster);
}
