namespace Barnabas.Host;

/// <summary>
/// Decides when an idle node returns its garbage to the system. Otherwise heartbeats would slowly fill the whole
/// youngest generation, which then stays resident.
/// </summary>
internal sealed class IdleCollection
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>A full collection stops all threads, for up to a millisecond per MiB in use.</summary>
    private const long HeapBytesMax = 16 << 20;

    private TimeSpan _cpuTime;
    private long _liveBytes;

    /// <summary>To be called once in each <see cref="Interval"/>.</summary>
    /// <param name="cpuTime">Of the process since its start.</param>
    public bool IsDue(TimeSpan cpuTime, long heapBytes)
    {
        bool isIdle = cpuTime - _cpuTime < Interval / 100;
        _cpuTime = cpuTime;
        return isIdle && heapBytes <= HeapBytesMax && heapBytes > _liveBytes + (_liveBytes / 8);
    }

    public void OnCollected(long liveBytes) => _liveBytes = liveBytes;
}
