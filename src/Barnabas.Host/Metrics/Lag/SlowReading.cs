namespace Barnabas.Host;

/// <summary>
/// Values that depend on other nodes, and so may take longer than a scrape can wait. At most one reading runs at a
/// time, and a scrape that it does not finish for gets the previous values. Thread-safe.
/// </summary>
internal sealed class SlowReading<T>(Func<Task<List<T>>> read, TimeProvider time)
{
    /// <summary>How long scrapes wait for a reading, from its start.</summary>
    internal static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    /// <summary>From its start, so that all metrics of a page come from the same reading.</summary>
    internal static readonly TimeSpan ReusedFor = TimeSpan.FromSeconds(2);

    /// <summary>While a reading takes longer than this, there are no values.</summary>
    internal static readonly TimeSpan OutdatedAfter = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private Task<List<T>>? _reading;
    private MonotonicTime _began;
    private List<T> _previous = [];

    /// <summary>Starts a reading unless one is running or recent. The function that is returned waits for it.</summary>
    public Func<List<T>> Begin()
    {
        lock (_lock)
        {
            if (_reading is null || (_reading.IsCompleted && time.Monotonic - _began >= ReusedFor))
            {
                _previous = _reading is { IsCompletedSuccessfully: true } ? _reading.Result : [];
                (_reading, _began) = (read(), time.Monotonic);
            }

            (Task<List<T>> reading, MonotonicTime began, List<T> previous) = (_reading, _began, _previous);
            return () =>
            {
                TimeSpan running = time.Monotonic - began;
                return reading.Wait(running < WaitMax ? WaitMax - running : TimeSpan.Zero) ? reading.Result
                    : running < OutdatedAfter ? previous
                    : [];
            };
        }
    }
}
