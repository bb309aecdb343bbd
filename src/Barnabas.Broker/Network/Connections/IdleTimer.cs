using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Closes a connection after <c>connections.max.idle.ms</c>. Activity only updates a timestamp; the timer is armed
/// again when it fires. So busy connections do not access the timer wheel.
/// </summary>
/// <param name="timeout">Zero or less means never.</param>
internal sealed class IdleTimer(
    Connection connection, PendingRequests pending, RequestReceiver receiver, TimeSpan timeout) : TimerItem
{
    /// <summary>
    /// A large request that arrives slowly keeps its connection open if it grows by this much in the idle time. One
    /// that trickles in does not.
    /// </summary>
    private const int ProgressBytesMin = 64 * 1024;

    /// <summary>What had arrived of an incomplete request when the timer fired last.</summary>
    private int _keptBytes;

    public MonotonicTime LastActivity { get; set; } = connection.Reactor.Now;

    private TimeSpan Remaining => timeout - (connection.Reactor.Now - LastActivity);

    /// <summary>Arms the timer on the current reactor of the connection.</summary>
    public void Start()
    {
        if (timeout > TimeSpan.Zero)
        {
            connection.Reactor.Arm(this, Remaining);
        }
    }

    public override void Fire()
    {
        TimeSpan remaining = Remaining;
        int kept = receiver.KeptBytes;
        bool isArriving = kept >= _keptBytes + ProgressBytesMin;
        _keptBytes = kept;
        // With a request behind the one that waits, nothing is read, so the peer may have gone unnoticed.
        bool isWaiting = pending.Oldest is not null && !pending.IsNextWaiting;
        if (!isWaiting && !isArriving && remaining <= TimeSpan.Zero)
        {
            connection.Counters.IdleClosed.Increment();
            connection.Close();
        }
        else
        {
            connection.Reactor.Arm(this, remaining > TimeSpan.Zero ? remaining : timeout);
        }
    }
}
