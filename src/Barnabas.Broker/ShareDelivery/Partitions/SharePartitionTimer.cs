using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Gives a share partition a turn on its mailbox when a lock expires or a retry is due. Used under the share
/// partition's lock, except for <see cref="RunNow"/> and <see cref="Arm"/>.
/// </summary>
internal sealed class SharePartitionTimer(IMailbox mailbox, Action onTurn)
{
    /// <summary>The pause after a failed load, write or dead letter.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly ActionItem _turn = new(onTurn);
    private readonly ActionTimer _timer = new(onTurn);
    private MonotonicTime _retryAt;

    public MonotonicTime DueAt { get; private set; } = MonotonicTime.Never;

    public bool IsBackingOff(MonotonicTime now) => now < _retryAt;

    public void RunNow() => mailbox.Post(_turn);

    public void RunAt(MonotonicTime time)
    {
        if (time < DueAt)
        {
            // Only the mailbox may arm the timer.
            DueAt = time;
            RunNow();
        }
    }

    public void BackOff(MonotonicTime now)
    {
        _retryAt = now + RetryDelay;
        RunAt(_retryAt);
    }

    /// <summary>Chooses the next turn after the one that was due.</summary>
    public void Advance(MonotonicTime nextLockExpiry, MonotonicTime now) =>
        DueAt = IsBackingOff(now) && _retryAt < nextLockExpiry ? _retryAt : nextLockExpiry;

    /// <summary>On the mailbox.</summary>
    public void Arm(MonotonicTime dueAt, MonotonicTime now)
    {
        if (dueAt == MonotonicTime.Never)
        {
            mailbox.Disarm(_timer);
        }
        else
        {
            mailbox.Arm(_timer, dueAt - now);
        }
    }
}
