using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Sums the uses of a quota over the current and the previous interval, for metrics.</summary>
internal struct RecentUsage
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private Sums _previous;
    private Sums _current;
    private double _limit;

    public void Add(double amount, double limit, TimeSpan throttle, MonotonicTime now)
    {
        Advance(now);
        if (_previous.Uses + _current.Uses == 0)
        {
            _previous = _current = new Sums(now);
        }

        _current = new Sums(_current.Since, _current.Uses + 1, _current.Amount + amount, _current.Throttle + throttle);
        _limit = limit;
    }

    /// <summary>Null if the quota was not used recently.</summary>
    /// <param name="window">The shortest time over which the rate is taken.</param>
    public QuotaUsage? Read(TimeSpan window, MonotonicTime now)
    {
        Advance(now);
        long uses = _previous.Uses + _current.Uses;
        double seconds = Math.Max((now - _previous.Since).TotalSeconds, Math.Max(1, window.TotalSeconds));
        return uses == 0
            ? null
            : new QuotaUsage(
                (_previous.Amount + _current.Amount) / seconds,
                _limit,
                (_previous.Throttle + _current.Throttle) / uses);
    }

    private void Advance(MonotonicTime now)
    {
        TimeSpan age = now - _current.Since;
        if (age >= Interval + Interval)
        {
            _previous = _current = new Sums(now);
        }
        else if (age >= Interval)
        {
            (_previous, _current) = (_current, new Sums(_current.Since + Interval));
        }
    }

    private readonly record struct Sums(
        MonotonicTime Since, long Uses = 0, double Amount = 0, TimeSpan Throttle = default);
}
