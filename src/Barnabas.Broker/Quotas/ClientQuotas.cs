using System.Collections.Concurrent;

using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Enforces the quotas of clients (KIP-13, KIP-124, KIP-599, KIP-612): computes how long each client is throttled for
/// its usage. From any thread. Without quotas the cost is a single read.
/// </summary>
internal sealed class ClientQuotas(QuotaSettings settings) : IMetadataSubscriber
{
    /// <summary>
    /// Further clients share one meter per quota. Otherwise a client could use up memory by changing its client id.
    /// </summary>
    public const int MetersMax = 50_000;

    /// <summary>Request time must not throttle a client for as long as its bytes may.</summary>
    private static readonly TimeSpan RequestTimeThrottleMax = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(QuotaKind Kind, string? User, string? Client), QuotaMeter> _meters = new();
    private QuotaTable _table = QuotaTable.Empty;
    private long _forgottenAt;

    /// <summary>Nobody has a quota.</summary>
    public bool IsEmpty => Volatile.Read(ref _table).IsEmpty;

    public void Apply(MetadataImage image, MetadataDelta delta)
    {
        if (delta.ClientQuotasChanged)
        {
            Volatile.Write(ref _table, QuotaTable.From(image.ClientQuotas));
        }
    }

    /// <summary>Records usage, and returns how long the client is throttled; zero if it is within its quota.</summary>
    /// <inheritdoc cref="QuotaTable.Find(QuotaKind, string, string?)"/>
    public TimeSpan Charge(QuotaKind kind, string user, string? client, double amount, MonotonicTime now) =>
        Volatile.Read(ref _table).Find(kind, user, client) is { } quota
            ? MeterOf(kind, quota.User, quota.Client, now).Charge(amount, quota.Limit, now)
            : TimeSpan.Zero;

    /// <summary>Records usage unless the client is throttled already.</summary>
    /// <inheritdoc cref="Charge"/>
    public bool TryCharge(
        QuotaKind kind, string user, string? client, double amount, MonotonicTime now, out TimeSpan wait)
    {
        wait = TimeSpan.Zero;
        if (Volatile.Read(ref _table).Find(kind, user, client) is not { } quota)
        {
            return true;
        }

        QuotaMeter meter = MeterOf(kind, quota.User, quota.Client, now);
        wait = meter.WaitAt(now);
        if (wait > TimeSpan.Zero)
        {
            return false;
        }

        // Two concurrent calls may both succeed; the usage of each is recorded.
        meter.Charge(amount, quota.Limit, now);
        return true;
    }

    /// <summary>
    /// The largest amount that can be used at once without being throttled; <see cref="long.MaxValue"/> without a
    /// quota.
    /// </summary>
    /// <inheritdoc cref="Charge"/>
    public long LargestAmount(QuotaKind kind, string user, string? client) =>
        Volatile.Read(ref _table).Find(kind, user, client) is { } quota
            ? (long)Math.Clamp(quota.Limit * WindowOf(kind).TotalSeconds, 1, long.MaxValue / 2)
            : long.MaxValue;

    /// <summary>The quotas of this kind that were used recently. User and client are null if all share one.</summary>
    public IEnumerable<(string? User, string? Client, QuotaUsage Usage)> Usage(QuotaKind kind, MonotonicTime now)
    {
        foreach (((QuotaKind of, string? user, string? client), QuotaMeter meter) in _meters)
        {
            if (of == kind && meter.UsageAt(now) is { } usage)
            {
                yield return (user, client, usage);
            }
        }
    }

    private TimeSpan WindowOf(QuotaKind kind) =>
        kind == QuotaKind.ControllerMutation ? settings.ControllerWindow : settings.Window;

    private QuotaMeter MeterOf(QuotaKind kind, string? user, string? client, MonotonicTime now)
    {
        if (_meters.TryGetValue((kind, user, client), out QuotaMeter? meter))
        {
            return meter;
        }

        if (_meters.Count >= MetersMax)
        {
            Forget(now);
        }

        (QuotaKind, string?, string?) key = _meters.Count < MetersMax ? (kind, user, client) : (kind, null, null);
        return _meters.GetOrAdd(
            key,
            static (of, window) =>
                new QuotaMeter(window, of.Kind == QuotaKind.RequestTime ? RequestTimeThrottleMax : null),
            WindowOf(kind));
    }

    private void Forget(MonotonicTime now)
    {
        // At most once per second, because it checks all meters and is called for every request of a client without
        // one.
        long last = Volatile.Read(ref _forgottenAt);
        if (now < new MonotonicTime(last) + TimeSpan.FromSeconds(1)
            || Interlocked.CompareExchange(ref _forgottenAt, now.Ticks, last) != last)
        {
            return;
        }

        foreach (((QuotaKind, string?, string?) key, QuotaMeter meter) in _meters)
        {
            if (meter.IsIdle(now))
            {
                _meters.TryRemove(key, out _);
            }
        }
    }
}
