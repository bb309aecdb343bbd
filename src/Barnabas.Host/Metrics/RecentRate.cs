namespace Barnabas.Host;

/// <summary>The rate of a counter in the time that <see cref="Recent{T}"/> covers. Thread-safe.</summary>
/// <param name="total">0 when this object is created.</param>
internal sealed class RecentRate(Func<long> total, TimeProvider time)
{
    private readonly Recent<Reading> _recent = new();
    private readonly Reading _start = new(0, time.Monotonic);

    public double PerSecond()
    {
        Reading now = new(total(), time.Monotonic);
        Reading before = _recent.Before(now, now.Time) ?? _start;
        return now.Time > before.Time ? (now.Total - before.Total) / (now.Time - before.Time).TotalSeconds : 0;
    }

    private sealed record Reading(long Total, MonotonicTime Time);
}
