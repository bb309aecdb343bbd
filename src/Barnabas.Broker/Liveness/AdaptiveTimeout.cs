using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Decides when a node that sends messages at short intervals has fallen silent. The timeout is twice the second
/// longest gap of the last minute: one outage changes nothing, but a lossy link, an overloaded machine or repeated
/// alarms raise it.
/// </summary>
/// <param name="minimum"><c>barnabas.silence.timeout.ms</c>.</param>
/// <param name="start">When the node's first message arrived.</param>
internal sealed class AdaptiveTimeout(TimeSpan minimum, MonotonicTime start)
{
    private const int FactorMax = 8;
    private const int WarmUpFactor = 4;

    /// <summary>Until then too little is known about the link, and a node that has just started is busy.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Queue<(MonotonicTime At, TimeSpan Length)> _longGaps = new();
    private readonly MonotonicTime _warmAt = start + WarmUp;
    private MonotonicTime _heardAt = start;
    private TimeSpan _gap;

    public TimeSpan Timeout { get; private set; } = minimum * WarmUpFactor;

    /// <summary>Never decreases, because leases rely on it.</summary>
    public MonotonicTime Deadline { get; private set; } = start + (minimum * WarmUpFactor);

    public void OnHeard(MonotonicTime now)
    {
        // An outage counts as one timeout, so the timeout at most doubles.
        TimeSpan gap = now - _heardAt < Timeout ? now - _heardAt : Timeout;
        _gap = gap > _gap ? gap : _gap;
        _heardAt = now;
        Extend(now);
    }

    /// <summary>To be called at short intervals.</summary>
    /// <param name="delay">How late this call is. In that time this node could not receive messages.</param>
    public bool HasExpired(MonotonicTime now, TimeSpan delay)
    {
        if (delay >= minimum)
        {
            // The gap is this node's own.
            (_gap, _heardAt) = (TimeSpan.Zero, now);
        }

        Adapt(now);
        if (delay > minimum / 4)
        {
            Extend(now);
        }

        return now >= Deadline;
    }

    private void Extend(MonotonicTime now) => Deadline = now + Timeout > Deadline ? now + Timeout : Deadline;

    private void Adapt(MonotonicTime now)
    {
        if (_gap > minimum / 2)
        {
            _longGaps.Enqueue((now, _gap));
        }

        _gap = TimeSpan.Zero;
        while (_longGaps.TryPeek(out var oldest) && now - oldest.At > Window)
        {
            _longGaps.Dequeue();
        }

        long longest = 0;
        long second = 0;
        foreach ((_, TimeSpan length) in _longGaps)
        {
            second = Math.Max(second, Math.Min(longest, length.Ticks));
            longest = Math.Max(longest, length.Ticks);
        }

        long floor = minimum.Ticks * (now < _warmAt ? WarmUpFactor : 1);
        Timeout = new TimeSpan(Math.Clamp(2 * second, floor, minimum.Ticks * FactorMax));
    }
}
