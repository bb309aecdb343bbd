using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>Estimates when a disk is full from its free space during the last ten minutes.</summary>
public sealed class DiskForecast
{
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Horizon = TimeSpan.FromDays(365);

    private readonly Queue<(MonotonicTime Time, long FreeBytes)> _samples = [];

    /// <summary>Returns the time that is left; null if the disk is not filling up.</summary>
    public TimeSpan? Add(MonotonicTime now, long freeBytes)
    {
        _samples.Enqueue((now, freeBytes));
        while (now - _samples.Peek().Time > Window)
        {
            _samples.Dequeue();
        }

        (MonotonicTime then, long freeThen) = _samples.Peek();
        double seconds = (now - then).TotalSeconds * freeBytes / (freeThen - freeBytes);
        return freeThen > freeBytes && seconds < Horizon.TotalSeconds ? TimeSpan.FromSeconds(seconds) : null;
    }
}
