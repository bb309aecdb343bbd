using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Measures how long the appends of a leader take to be committed. On the quorum's mailbox.</summary>
/// <param name="latencies">In microseconds.</param>
internal sealed class CommitTimes(Histogram latencies, TimeProvider time)
{
    private readonly Queue<(long EndOffset, MonotonicTime Began)> _uncommitted = new();

    public void OnAppended(long endOffset, MonotonicTime began) => _uncommitted.Enqueue((endOffset, began));

    public void OnHighWatermark(long highWatermark)
    {
        while (_uncommitted.TryPeek(out (long EndOffset, MonotonicTime Began) next) && next.EndOffset <= highWatermark)
        {
            _uncommitted.Dequeue();
            latencies.Record((time.Monotonic - next.Began).Ticks / TimeSpan.TicksPerMicrosecond);
        }
    }

    public void OnLostLeadership() => _uncommitted.Clear();
}
