namespace Barnabas.Platform;

/// <summary>
/// Infers from the writes to a file which of its pages are cached, so that a fetch need not ask the kernel. Used by
/// several threads without a lock: a wrong hint costs a system call or a wait for the device, and never changes a
/// result.
/// </summary>
internal struct CacheHints
{
    /// <summary>Dirty pages cannot be evicted, and the kernel writes them back after 30 s by default.</summary>
    private const long FreshMs = 1000;

    private long _freshFrom;
    private long _freshUntilMs;

    /// <summary>
    /// All pages came from our writes, and none was ever found missing. Then the device is not filling any of them.
    /// </summary>
    public bool IsNeverLoaded { get; private set; }

    public void OnWrite(long position, long nowMs)
    {
        if (position == 0)
        {
            IsNeverLoaded = true;
        }

        if (nowMs >= _freshUntilMs || position < _freshFrom)
        {
            _freshFrom = position;
            _freshUntilMs = nowMs + FreshMs;
        }
    }

    /// <summary>Clean pages may be evicted at any time.</summary>
    public void OnWrittenBack() => _freshUntilMs = 0;

    public void OnMiss() => IsNeverLoaded = false;

    /// <summary>True if everything from this position on has just been appended.</summary>
    public readonly bool IsFresh(long position, long nowMs) => nowMs < _freshUntilMs && position >= _freshFrom;
}
