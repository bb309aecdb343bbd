using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>The limit of a broker's uploads or remote reads. From any thread.</summary>
internal sealed class RemoteQuota
{
    /// <summary>Whoever waits asks more often than this.</summary>
    private static readonly TimeSpan SeriesGap = TimeSpan.FromSeconds(2);

    private readonly TransferQuota _quota = new();
    private readonly Lock _lock = new();
    private (MonotonicTime First, MonotonicTime Last)? _refusals;

    /// <summary>For each refusal, the microseconds since the first of its series.</summary>
    public Histogram Throttling { get; } = new();

    public long BytesPerSecond
    {
        get => _quota.BytesPerSecond;
        set => _quota.BytesPerSecond = value;
    }

    public void Record(long bytes, MonotonicTime now) => _quota.Record(bytes, now);

    public bool IsExceeded(MonotonicTime now)
    {
        lock (_lock)
        {
            if (!_quota.IsExceeded(now))
            {
                _refusals = null;
                return false;
            }

            MonotonicTime first = _refusals is { } series && now - series.Last < SeriesGap ? series.First : now;
            _refusals = (first, now);
            Throttling.Record((long)(now - first).TotalMicroseconds);
            return true;
        }
    }
}
