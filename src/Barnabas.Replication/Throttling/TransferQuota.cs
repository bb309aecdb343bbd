using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>
/// Limits transfers to an average number of bytes per second. The caller asks before a transfer and records it
/// afterwards, so a single transfer may exceed the limit; the next ones wait until this is compensated. From any
/// thread.
/// </summary>
public sealed class TransferQuota
{
    /// <summary>The time for which unused quota accumulates.</summary>
    private static readonly TimeSpan Saving = TimeSpan.FromSeconds(1);

    /// <summary>
    /// For how long transfers that the limit does not hold back can stop others. Without an end to it, the normal
    /// traffic of a topic that is reassigned would stop the reassignment for hours after the limit was raised.
    /// </summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    private const double PortionSecondsMin = 0.005;
    private const double PortionSecondsMax = 0.1;

    private readonly Lock _lock = new();
    private long _bytesPerSecond = long.MaxValue;

    // Negative if there is unused quota.
    private double _overdrawn;
    private MonotonicTime _at;
    private MonotonicTime _heldBackAt;

    /// <summary><see cref="long.MaxValue"/> means no limit; 0 blocks all transfers.</summary>
    public long BytesPerSecond
    {
        get => Volatile.Read(ref _bytesPerSecond);
        set
        {
            lock (_lock)
            {
                Volatile.Write(ref _bytesPerSecond, value);
                _overdrawn = Math.Min(_overdrawn, Memory.TotalSeconds * Math.Max(0, value));
            }
        }
    }

    /// <summary>Costs one comparison if there is no limit.</summary>
    public bool IsExceeded(MonotonicTime now) => Wait(now) > TimeSpan.Zero;

    /// <summary>How long to wait before the next transfer; at most one second, because the limit may change.</summary>
    public TimeSpan Wait(MonotonicTime now)
    {
        long rate = BytesPerSecond;
        if (rate == long.MaxValue)
        {
            return TimeSpan.Zero;
        }

        if (rate <= 0)
        {
            return Saving;
        }

        lock (_lock)
        {
            Settle(now, rate);
            return _overdrawn <= 0
                ? TimeSpan.Zero
                : TimeSpan.FromSeconds(Math.Min(Saving.TotalSeconds, _overdrawn / rate));
        }
    }

    /// <summary>
    /// The size of the next transfer: the quota of the time since the last one. Whatever shares its connection then
    /// waits only briefly, and a connection with long round trips still reaches the limit.
    /// </summary>
    public int PortionBytes(MonotonicTime now)
    {
        long rate = BytesPerSecond;
        if (rate == long.MaxValue)
        {
            return int.MaxValue;
        }

        lock (_lock)
        {
            double seconds = Math.Clamp((now - _heldBackAt).TotalSeconds, PortionSecondsMin, PortionSecondsMax);
            return (int)Math.Clamp(seconds * rate, 1, int.MaxValue);
        }
    }

    /// <param name="bytes">What was transferred.</param>
    /// <param name="now">The current time.</param>
    /// <param name="isHeldBack">
    /// False for a transfer that did not have to ask, such as that to a replica in sync. It counts like others, but not
    /// for longer than some seconds.
    /// </param>
    public void Record(long bytes, MonotonicTime now, bool isHeldBack = true)
    {
        long rate = BytesPerSecond;
        if (rate == long.MaxValue || bytes == 0)
        {
            return;
        }

        lock (_lock)
        {
            Settle(now, rate);
            _heldBackAt = isHeldBack ? now : _heldBackAt;
            double limit = isHeldBack ? double.PositiveInfinity : Memory.TotalSeconds * rate;
            _overdrawn = Math.Max(_overdrawn, Math.Min(_overdrawn + bytes, limit));
        }
    }

    private void Settle(MonotonicTime now, long rate)
    {
        if (now > _at)
        {
            double made = (now - _at).TotalSeconds * rate;
            _overdrawn = Math.Max(_overdrawn - made, -Saving.TotalSeconds * rate);
            _at = now;
        }
    }
}
