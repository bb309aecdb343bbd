namespace Barnabas.Host;

/// <summary>
/// Remembers an earlier state of something that accumulates: figures since the start of the node would hide a present
/// problem behind weeks of normal operation. Works with the states of previous scrapes, so that a metric that nobody
/// reads costs nothing. Thread-safe.
/// </summary>
internal sealed class Recent<T>
    where T : class
{
    private readonly Lock _lock = new();
    private T? _before;
    private T? _last;
    private MonotonicTime _lastTaken;

    /// <summary>
    /// The state of one to two minutes ago; an older one if nobody asked meanwhile, back to the last request but one.
    /// Null in the first minute.
    /// </summary>
    public T? Before(T current, MonotonicTime now)
    {
        lock (_lock)
        {
            if (_last is null || now - _lastTaken >= TimeSpan.FromMinutes(1))
            {
                (_before, _last, _lastTaken) = (_last, current, now);
            }

            return _before;
        }
    }
}
