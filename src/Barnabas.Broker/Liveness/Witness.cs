using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// This broker as one of the <see cref="Witnesses"/> of others. It answers each ping with a lease, the promise not to
/// report the sender for that long, and reports those whose pings stop, or whose listener stops responding. A broker
/// that has never pinged, such as one of Apache Kafka, is never reported. From any thread.
/// </summary>
/// <remarks>
/// I-58: after a report, leases resume only when the controller has acknowledged its withdrawal. They then name the
/// metadata offset from which the sender learns what the report has caused. ZooKeeper mode has no common offsets, so
/// there the acknowledgement must say that the sender has learned it.
/// </remarks>
/// <param name="timeout"><c>barnabas.silence.timeout.ms</c>.</param>
/// <param name="committed">The latest committed image.</param>
internal sealed class Witness(
    BrokerId self, TimeSpan timeout, TimeProvider clock, Func<MetadataImage> committed, Action<string> log)
{
    /// <summary>A blocked listener is rare, so it gets more time, and adds few false alarms.</summary>
    private const double ListenerFactor = 1.5;

    private readonly Lock _lock = new();
    private readonly List<Subject> _subjects = [];
    private object? _checkedBrokers;
    private int _version;

    private enum ReportState
    {
        None,
        Reported,

        /// <summary>The controller may still act on the report.</summary>
        Withdrawing,
    }

    /// <summary>Called when the report has changed. Must not block.</summary>
    public Action? Changed { get; set; }

    /// <summary>Gets what is logged, for <c>barnabas why</c>.</summary>
    public RecentEvents? Events { get; set; }

    public bool UsesZooKeeper { get; init; }

    /// <summary>The brokers whose listeners must be probed. Replaced when it changes.</summary>
    public IReadOnlyList<BrokerRegistration> Subjects { get; private set; } = [];

    public DescribeClusterResponse OnPing(BrokerId sender, long epoch)
    {
        lock (_lock)
        {
            // Not the start of the turn, which may lie before the ping was sent.
            MonotonicTime now = clock.Monotonic;
            MetadataImage image = committed();
            Subject? subject = _subjects.Find(known => known.Id == sender && known.Epoch == epoch);
            if (subject is null && Watches(image, sender, epoch))
            {
                subject = Add(image.Brokers[sender], OffsetOf(image), now);
            }

            if (UsesZooKeeper && subject is not { IsWatched: true })
            {
                return Lease(TimeSpan.Zero, OffsetOf(image));
            }

            if (subject is null)
            {
                return Lease(timeout, image.Offset);
            }

            subject.Silence.OnHeard(now);
            TimeSpan lease = new(Math.Clamp((subject.Listener.Deadline - now).Ticks, 0, subject.Silence.Timeout.Ticks));
            if (subject.State == ReportState.Reported && subject.IsReachable)
            {
                Log(subject, "is heard again");
                Withdraw(subject);
            }

            return Lease(subject.State == ReportState.None ? lease : TimeSpan.Zero, subject.Offset);
        }
    }

    /// <summary>The listener of a broker has responded.</summary>
    public void OnReached(BrokerId broker, MonotonicTime now)
    {
        lock (_lock)
        {
            foreach (Subject subject in _subjects)
            {
                if (subject.Id == broker)
                {
                    subject.Listener.OnHeard(now);
                    subject.IsReachable = true;
                }
            }
        }
    }

    /// <inheritdoc cref="AdaptiveTimeout.HasExpired"/>
    public void Tick(MonotonicTime now, TimeSpan delay)
    {
        lock (_lock)
        {
            MetadataImage image = committed();
            if (!ReferenceEquals(image.Brokers, _checkedBrokers))
            {
                _checkedBrokers = image.Brokers;
                _subjects.ForEach(subject => subject.IsWatched &= Watches(image, subject.Id, subject.Epoch));
            }

            for (int i = _subjects.Count - 1; i >= 0; i--)
            {
                Subject subject = _subjects[i];
                bool hasExpired = subject.Silence.HasExpired(now, delay);
                subject.IsReachable &= !subject.Listener.HasExpired(now, delay);
                switch (subject.IsWatched, subject.State)
                {
                    case (true, not ReportState.Reported) when hasExpired:
                        Report(subject, "heard", subject.Silence);
                        break;
                    case (true, not ReportState.Reported) when !subject.IsReachable:
                        Report(subject, "reached", subject.Listener);
                        break;
                    case (false, ReportState.Reported):
                        Withdraw(subject);
                        break;
                    case (false, ReportState.None) when image.Offset >= subject.Offset:
                        _subjects.RemoveAt(i);
                        Subjects = _subjects.ConvertAll(static known => known.Broker);
                        break;
                }
            }
        }
    }

    public void AddReport(BrokerHeartbeatRequest heartbeat)
    {
        lock (_lock)
        {
            heartbeat.SilenceVersion = _version;
            foreach (Subject subject in _subjects.Where(static subject => subject.State == ReportState.Reported))
            {
                heartbeat.SilentBrokers.Add(new() { BrokerId = subject.Id.Value, BrokerEpoch = subject.Epoch });
            }
        }
    }

    /// <summary>The controller has accepted a heartbeat.</summary>
    public void OnAcknowledged(int version, long metadataOffset)
    {
        lock (_lock)
        {
            foreach (Subject subject in _subjects)
            {
                if (subject.State == ReportState.Withdrawing && subject.WithdrawnIn <= version)
                {
                    subject.State = ReportState.None;
                    subject.Offset = Math.Max(subject.Offset, metadataOffset);
                }
            }
        }
    }

    /// <summary>The controller in ZooKeeper mode has accepted a report. False if withdrawals remain.</summary>
    /// <param name="informed">The brokers that know what reports have caused; null if these cause nothing.</param>
    public bool OnAcknowledged(int version, List<int>? informed)
    {
        lock (_lock)
        {
            foreach (Subject subject in _subjects)
            {
                if (subject.State == ReportState.Withdrawing
                    && subject.WithdrawnIn <= version
                    && (informed is null || !subject.IsWatched || informed.Contains(subject.Id.Value)))
                {
                    subject.State = ReportState.None;
                }
            }

            return !_subjects.Exists(static subject => subject.State == ReportState.Withdrawing);
        }
    }

    private static DescribeClusterResponse Lease(TimeSpan time, long offset) =>
        new() { LeaseMs = (int)time.TotalMilliseconds, LeaseMetadataOffset = offset };

    private long OffsetOf(MetadataImage image) => UsesZooKeeper ? -1 : image.Offset;

    private Subject Add(BrokerRegistration broker, long offset, MonotonicTime now)
    {
        Subject subject = new(broker, new(timeout, now), new(timeout * ListenerFactor, now)) { Offset = offset };
        _subjects.Add(subject);
        Subjects = _subjects.ConvertAll(static known => known.Broker);
        if (UsesZooKeeper)
        {
            // An earlier process, or the previous witness, may have reported it.
            Withdraw(subject);
        }

        return subject;
    }

    private bool Watches(MetadataImage image, BrokerId id, long epoch) =>
        epoch >= 0
        && image.TryGetBroker(id, out BrokerRegistration? broker)
        && broker.IsActive
        && broker.Epoch == epoch
        && Witnesses.Of(image, id).Any(witness => witness.Id == self);

    /// <summary>The event names this broker, because it may be the one that is cut off.</summary>
    private void Log(Subject subject, string change)
    {
        string text = $"Broker {subject.Id} {change}";
        log(text);
        Events?.Add(new RecentEvent(RecentEvent.OfBroker, $"{text} by broker {self}") { Broker = subject.Id });
    }

    private void Report(Subject subject, string verb, AdaptiveTimeout expired)
    {
        Log(subject, $"has not been {verb} for {(long)expired.Timeout.TotalMilliseconds} ms");
        subject.State = ReportState.Reported;
        _version++;
        Changed?.Invoke();
    }

    private void Withdraw(Subject subject)
    {
        subject.State = ReportState.Withdrawing;
        subject.WithdrawnIn = ++_version;
        Changed?.Invoke();
    }

    /// <summary>A broker that has pinged this one.</summary>
    private sealed record Subject(BrokerRegistration Broker, AdaptiveTimeout Silence, AdaptiveTimeout Listener)
    {
        public BrokerId Id => Broker.Id;

        public long Epoch => Broker.Epoch;

        /// <summary>False from the expiry of <see cref="Listener"/> until the next response.</summary>
        public bool IsReachable { get; set; } = true;

        /// <summary>False once it is fenced or has other witnesses.</summary>
        public bool IsWatched { get; set; } = true;

        public ReportState State { get; set; }

        /// <summary>The first version of the report that no longer names it.</summary>
        public int WithdrawnIn { get; set; }

        /// <summary>The metadata offset that it must have applied to use a lease.</summary>
        public long Offset { get; set; }
    }
}
