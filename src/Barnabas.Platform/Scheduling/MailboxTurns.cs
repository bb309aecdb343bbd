using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// What all mailboxes with one thread have in common: queue, timers and top-level exception handler. How to sleep is
/// left to the owner.
/// </summary>
internal sealed class MailboxTurns(string name, TimeProvider time, Action<string, Exception> onFault)
{
    private readonly WorkQueue _queue = new();
    private readonly TimerWheel _wheel = new(time.Monotonic);
    private int _ownerThread;

    public bool IsCurrent => Environment.CurrentManagedThreadId == Volatile.Read(ref _ownerThread);

    public MonotonicTime Now { get; private set; } = time.Monotonic;

    /// <summary>When the next timer is due, on the mailbox.</summary>
    public MonotonicTime NextDeadline => _wheel.NextDeadline();

    public bool IsFiringTimers { get; private set; }

    /// <summary>True if a posted item has not run yet.</summary>
    public bool HasPosted => !_queue.IsEmpty;

    /// <summary>Makes the calling thread the thread of the mailbox.</summary>
    public void Own() => Volatile.Write(ref _ownerThread, Environment.CurrentManagedThreadId);

    /// <summary>No thread runs the mailbox for the moment.</summary>
    public void Disown() => Volatile.Write(ref _ownerThread, 0);

    /// <summary>True if the owner may be asleep and must be woken.</summary>
    public bool Post(WorkItem item) => _queue.Post(item) && !IsCurrent;

    public void Arm(TimerItem timer, TimeSpan delay)
    {
        Invariant.That(IsCurrent, "timers are armed on their mailbox");
        // From the current time and not that of the turn: otherwise a timer would fire early after a long turn.
        _wheel.Arm(timer, time.Monotonic + delay);
    }

    public void Disarm(TimerItem timer)
    {
        Invariant.That(IsCurrent, "timers are disarmed on their mailbox");
        _wheel.Disarm(timer);
    }

    /// <summary>Sets the time of a turn.</summary>
    public void Begin() => Now = time.Monotonic;

    /// <summary>Runs a turn: sets its time, fires due timers and runs the items posted before.</summary>
    public void Run()
    {
        Begin();
        IsFiringTimers = true;
        while (!TryAdvance())
        {
        }

        IsFiringTimers = false;
        RunPosted();
    }

    /// <summary>Runs the items posted before, and then those that they have posted.</summary>
    public void RunPosted()
    {
        Drain();
        if (HasPosted)
        {
            Drain();
        }
    }

    /// <summary>How many milliseconds the owner may sleep: -1 for no limit, 0 if work is pending.</summary>
    public int SleepMilliseconds() => SleepMilliseconds(time.Monotonic);

    /// <param name="now">The current time. If it is slightly outdated, the sleep is longer by the difference.</param>
    public int SleepMilliseconds(MonotonicTime now)
    {
        if (HasPosted)
        {
            return 0;
        }

        MonotonicTime deadline = _wheel.NextDeadline();
        if (deadline == MonotonicTime.Never)
        {
            return -1;
        }

        // Rounded up: waking a little early would mean waking twice.
        long ticks = (deadline - now).Ticks;
        long milliseconds = (ticks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;
        return (int)Math.Clamp(milliseconds, 0, int.MaxValue);
    }

    public void Report(Exception fault) => onFault(name, fault);

    private bool TryAdvance()
    {
        try
        {
            _wheel.Advance(Now);
            return true;
        }
        catch (Exception fault)
        {
            Report(fault);
            return false;
        }
    }

    // The items after one that threw run in the next turn, which follows immediately. Continuing here would allow an
    // item that throws and posts itself to occupy the thread for ever.
    private void Drain()
    {
        try
        {
            _queue.Drain();
        }
        catch (Exception fault)
        {
            Report(fault);
        }
    }
}
