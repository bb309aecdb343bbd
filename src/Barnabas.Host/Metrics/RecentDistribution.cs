namespace Barnabas.Host;

/// <summary>The values of a distribution in the time that <see cref="Recent{T}"/> covers. Thread-safe.</summary>
internal sealed class RecentDistribution
{
    private readonly Recent<HistogramSnapshot> _recent = new();

    public HistogramSnapshot Of(HistogramSnapshot current, MonotonicTime now) =>
        _recent.Before(current, now) is { } before ? current.Since(before) : current;
}
