using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>What the parts of tiered storage share.</summary>
internal sealed record TieringContext(
    MonitoredStore Store,
    TieringSettings Settings,
    ClusterView Cluster,
    LiveConfigs Configs,
    NodeSeams Seams,
    CompressionCodecs Codecs,
    IBrokerEvents Events,
    Security.JavaSettings Java)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, MonotonicTime> _reported = [];

    /// <summary>Makes all decisions. It may wait for the gate of a log, but never for the store.</summary>
    public IMailbox Mailbox { get; } = Seams.Scheduler.CreateBlockingMailbox("tiering", threads: 1);

    /// <summary>Set by <see cref="StoreGuard"/>. On the tiering mailbox.</summary>
    public StoreStatus StoreStatus { get; set; }

    /// <summary>
    /// True if the last confirmation has not reached the store. Another may come back in its place, and uploads into
    /// that one would then confirm it.
    /// </summary>
    public bool IsStoreStatusStale { get; set; }

    public RemoteCounters Counters { get; } = new();

    public RemoteQuota CopyQuota { get; } = new();

    public RemoteQuota FetchQuota { get; } = new();

    public MonotonicTime Now => Seams.Time.Monotonic;

    public long NowMs => Seams.Time.UnixMilliseconds;

    public TimeSpan TaskInterval => Duration(TieringKeys.TaskIntervalMs);

    public T Value<T>(ConfigKey<T> key) => key.In(Configs.Broker.Values);

    public TimeSpan Duration(ConfigKey<long> key) => TimeSpan.FromMilliseconds(Math.Min(Value(key), int.MaxValue));

    public RemoteWorkers CreateWorkers(string name, ConfigKey<int> threads) =>
        new(name, Seams.Scheduler, Mailbox, () => Value(threads));

    /// <summary>Logs a failure, unless one of the same activity was logged recently. From any thread.</summary>
    public void Report(string activity, string subject, string problem)
    {
        lock (_reported)
        {
            if (_reported.TryGetValue(activity, out MonotonicTime last) && Now - last < ReportInterval)
            {
                return;
            }

            _reported[activity] = Now;
        }

        Events.ClusterImpaired($"Tiered storage cannot {activity} {subject}: {problem}");
    }
}
