using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// A worker that starts may be the successor of one that has crashed. It fetches one record from one broker at a time
/// until no more <see cref="ShareSuspects"/> arrive, so that none of them waits while another crashes it again.
/// Guarded by the lock of the share sessions.
/// </summary>
internal sealed class ShareSlowStart
{
    private const int QuietFetchesMax = 64;

    /// <summary>After this time, a broker that has not responded no longer holds up the others.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(1);

    private Task _fetch = Task.CompletedTask;
    private MonotonicTime _turnEndsAt;
    private int _broker = -1;
    private int _quietFetches;

    /// <summary>Brokers serve their partitions in turn, so each has had about two chances by then.</summary>
    public bool IsOver(int partitions, MonotonicTime now) =>
        partitions > 0 && !IsWaiting(now) && _quietFetches >= Math.Min(2 * partitions, QuietFetchesMax);

    /// <summary>The brokers in the order of their turns; none while a response is awaited.</summary>
    /// <param name="brokers">In ascending order.</param>
    /// <param name="now">The current time.</param>
    public IEnumerable<int> InTurn(IEnumerable<int> brokers, MonotonicTime now) =>
        IsWaiting(now) ? [] : brokers.OrderBy(broker => broker <= _broker);

    public void OnSent(int broker, Task fetch, MonotonicTime now)
    {
        (_broker, _fetch, _turnEndsAt) = (broker, fetch, now + TurnMax);
        _quietFetches++;
    }

    public void OnAcquired(AcquiredRecord record)
    {
        if (record.DeliveryCount >= ShareSuspects.DeliveryCountMin)
        {
            _quietFetches = 0;
        }
    }

    private bool IsWaiting(MonotonicTime now) => !_fetch.IsCompleted && now < _turnEndsAt;
}
