using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// This broker as one of the <see cref="Witnesses"/> of others. It answers each ping with a lease, the promise not to
/// report the sender for that long, and reports in its heartbeats those whose lease has run out. A broker that has
/// never pinged, such as one of Apache Kafka, is never reported. From any thread.
/// </summary>
/// <remarks>
/// I-58: after a report, leases resume only when the controller has acknowledged its withdrawal. They then name the
/// metadata offset from which the sender learns what the report has caused.
/// </remarks>
/// <param name="timeout"><c>barnabas.silence.timeout.ms</c>.</param>
/// <param name="committed">The latest committed image.</param>
internal sealed class Witness(
    BrokerId self, TimeSpan timeout, TimeProvider clock, Func<MetadataImage> committed, Action<string> log)
{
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
                subject = new Subject(sender, epoch, new AdaptiveTimeout(timeout, now)) { Offset = image.Offset };
                _subjects.Add(subject);
            }

            if (subject is null)
            {
                return Lease(timeout, image.Offset);
            }

            subject.Silence.OnHeard(now);
            if (subject.State == ReportState.Reported)
            {
                Log(subject, "is heard again");
                Withdraw(subject);
            }

            return Lease(subject.State == ReportState.None ? subject.Silence.Timeout : TimeSpan.Zero, subject.Offset);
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
                switch (subject.IsWatched, subject.State)
                {
                    case (true, not ReportState.Reported) when hasExpired:
                        Report(subject);
                        break;
                    case (false, ReportState.Reported):
                        Withdraw(subject);
                        break;
                    case (false, ReportState.None) when image.Offset >= subject.Offset:
                        _subjects.RemoveAt(i);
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

    private static DescribeClusterResponse Lease(TimeSpan time, long offset) =>
        new() { LeaseMs = (int)time.TotalMilliseconds, LeaseMetadataOffset = offset };

    private bool Watches(MetadataImage image, BrokerId id, long epoch) =>
        image.TryGetBroker(id, out BrokerRegistration? broker)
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

    private void Report(Subject subject)
    {
        Log(subject, $"has not been heard for {(long)subject.Silence.Timeout.TotalMilliseconds} ms");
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
    private sealed record Subject(BrokerId Id, long Epoch, AdaptiveTimeout Silence)
    {
        /// <summary>False once it is fenced or has other witnesses.</summary>
        public bool IsWatched { get; set; } = true;

        public ReportState State { get; set; }

        /// <summary>The first version of the report that no longer names it.</summary>
        public int WithdrawnIn { get; set; }

        /// <summary>The metadata offset that it must have applied to use a lease.</summary>
        public long Offset { get; set; }
    }
}
