using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Measures the usage of one quota. Each use reserves time: an amount takes amount / quota seconds, and a client whose
/// reservations reach into the future is throttled until then. From any thread.
/// </summary>
/// <remarks>
/// Invariant: the reserved time ends at most one window in the past, so after a pause the quota of a whole window can
/// be used at once, as with the samples of Apache Kafka. A meter at that limit holds no information and can be removed.
/// </remarks>
/// <param name="window">(<c>quota.window.num</c> - 1) × <c>quota.window.size.seconds</c>.</param>
/// <param name="throttleMax">The longest wait after a use; the rest of the debt remains. Null for no limit.</param>
internal sealed class QuotaMeter(TimeSpan window, TimeSpan? throttleMax = null)
{
    /// <summary>The maximum throttle time, whatever the amount.</summary>
    private static readonly TimeSpan DebtMax = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private MonotonicTime _paidUntil;
    private RecentUsage _usage;

    /// <summary>Records usage, and returns how long to throttle; zero if not at all.</summary>
    /// <param name="perSecond">The quota, above 0.</param>
    public TimeSpan Charge(double amount, double perSecond, MonotonicTime now)
    {
        lock (_lock)
        {
            MonotonicTime from = now + -window;
            from = _paidUntil > from ? _paidUntil : from;
            double seconds = Math.Min(amount / perSecond, DebtMax.TotalSeconds);
            MonotonicTime paid = from + TimeSpan.FromSeconds(seconds);
            MonotonicTime limit = now + DebtMax;
            _paidUntil = paid < limit ? paid : limit;
            TimeSpan wait = Wait(now);
            wait = wait > throttleMax ? throttleMax.Value : wait;
            _usage.Add(amount, perSecond, wait, now);
            return wait;
        }
    }

    /// <inheritdoc cref="RecentUsage.Read"/>
    public QuotaUsage? UsageAt(MonotonicTime now)
    {
        lock (_lock)
        {
            return _usage.Read(window, now);
        }
    }

    /// <summary>The remaining throttle time; zero if there is none.</summary>
    public TimeSpan WaitAt(MonotonicTime now)
    {
        lock (_lock)
        {
            return Wait(now);
        }
    }

    /// <summary>Nothing was used for a whole window.</summary>
    public bool IsIdle(MonotonicTime now)
    {
        lock (_lock)
        {
            return _paidUntil + window <= now;
        }
    }

    private TimeSpan Wait(MonotonicTime now) => _paidUntil > now ? _paidUntil - now : TimeSpan.Zero;
}
