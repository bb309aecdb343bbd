using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// The timers of one mailbox: a hashed timer wheel, in which arming and disarming take constant time. It has no clock:
/// the mailbox passes the time. Not thread-safe.
/// </summary>
/// <remarks>
/// Invariants: an armed timer is in slot <c>(deadline / tick) mod slots</c>; no armed timer has a deadline below
/// <c>_swept * tick</c> (a timer whose deadline has passed is put into the next slot to be processed).
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TimerWheel
{
    // 512 slots of 4 ms make a rotation of 2 s. The usual waits (fetches 500 ms, heartbeats 3 s) take at most two
    // rotations, and a timer fires at most 4 ms late.
    private const int Slots = 512;
    private const long TickTicks = 4 * TimeSpan.TicksPerMillisecond;
    private const long Unknown = -1;

    private readonly TimerItem?[] _slots = new TimerItem?[Slots];
    private readonly TimerItem?[] _ends = new TimerItem?[Slots];
    private long _swept;

    // The tick of the earliest timer, or unknown. Cached because a mailbox asks before each sleep and it rarely
    // changes.
    private long _next = Unknown;

    public TimerWheel(MonotonicTime now)
    {
        _swept = now.Ticks / TickTicks;
    }

    public int Count { get; private set; }

    public void Arm(TimerItem timer, MonotonicTime deadline)
    {
        Disarm(timer);
        timer.Deadline = deadline;
        // Rounded up: a timer may be late, never early.
        long tick = Math.Max(CeilingTick(deadline), _swept + 1);
        Insert(timer, (int)(tick % Slots));
        Count++;
        if (_next != Unknown || Count == 1)
        {
            _next = Count == 1 ? tick : Math.Min(_next, tick);
        }
    }

    public void Disarm(TimerItem timer)
    {
        if (!timer.IsArmed)
        {
            return;
        }

        if (timer.Previous is { } previous)
        {
            previous.Next = timer.Next;
        }
        else
        {
            _slots[timer.Slot] = timer.Next;
        }

        if (timer.Next is { } next)
        {
            next.Previous = timer.Previous;
        }
        else
        {
            _ends[timer.Slot] = timer.Previous;
        }

        if (CeilingTick(timer.Deadline) <= _next)
        {
            _next = Unknown;
        }

        timer.Next = null;
        timer.Previous = null;
        timer.Slot = -1;
        Count--;
    }

    /// <summary>
    /// Fires what is due. Timers of one slot fire in the order of their deadlines, ties in arming order. If one throws,
    /// the exception is propagated and the next call fires the others.
    /// </summary>
    public void Advance(MonotonicTime now)
    {
        long target = now.Ticks / TickTicks;
        // After a long sleep it is enough to process each slot once.
        long from = Math.Max(_swept + 1, target - Slots + 1);
        for (long tick = from; tick <= target && Count > 0; tick++)
        {
            Sweep(tick, now);
        }

        _swept = target;
    }

    /// <summary>
    /// As <see cref="Advance"/>, and fires what is due in the tick under way too: for an owner that does other work
    /// between two ticks, which must not find a timer waiting whose deadline has passed.
    /// </summary>
    public void AdvanceExactly(MonotonicTime now)
    {
        Advance(now);
        long swept = _swept;
        // For the moment the tick under way counts as swept: what its timers arm belongs to later ones.
        _swept = swept + 1;
        try
        {
            FireDue((int)(_swept % Slots), now);
        }
        finally
        {
            _swept = swept;
        }
    }

    /// <summary>
    /// When <see cref="Advance"/> is next worth calling: <see cref="MonotonicTime.Never"/> without timers, else the end
    /// of the first tick that holds a due timer. A mailbox that sleeps until then does not wake up needlessly.
    /// </summary>
    public MonotonicTime NextDeadline()
    {
        if (Count == 0)
        {
            return MonotonicTime.Never;
        }

        if (_next == Unknown)
        {
            _next = FirstTick();
        }

        long tick = Math.Max(_next, _swept + 1);
        return tick > long.MaxValue / TickTicks ? MonotonicTime.Never : new MonotonicTime(tick * TickTicks);
    }

    // Slots are sorted: it is enough to look at the first timer of each, up to one that is due in this rotation.
    private long FirstTick()
    {
        long first = long.MaxValue;
        for (long tick = _swept + 1; tick <= _swept + Slots && tick < first; tick++)
        {
            if (_slots[tick % Slots] is { } head)
            {
                first = Math.Min(first, CeilingTick(head.Deadline));
            }
        }

        return first;
    }

    private static long CeilingTick(MonotonicTime deadline) =>
        (deadline.Ticks / TickTicks) + (deadline.Ticks % TickTicks == 0 ? 0 : 1);

    private void Insert(TimerItem timer, int slot)
    {
        (TimerItem? after, TimerItem? before) = Place(timer.Deadline, slot);
        timer.Slot = slot;
        timer.Previous = after;
        timer.Next = before;
        if (after is null)
        {
            _slots[slot] = timer;
        }
        else
        {
            after.Next = timer;
        }

        if (before is null)
        {
            _ends[slot] = timer;
        }
        else
        {
            before.Previous = timer;
        }
    }

    /// <summary>
    /// Slots are sorted by deadline, which makes simulated runs repeatable. The place is searched from both ends: a
    /// renewed session belongs behind all others of its slot, a short wait before them.
    /// </summary>
    private (TimerItem? After, TimerItem? Before) Place(MonotonicTime deadline, int slot)
    {
        TimerItem? after = _ends[slot];
        TimerItem? before = _slots[slot];
        while (after is not null && after.Deadline > deadline)
        {
            // Not null: the two meet at the latest in the middle.
            if (before!.Deadline > deadline)
            {
                return (before.Previous, before);
            }

            after = after.Previous;
            before = before.Next;
        }

        return (after, after?.Next);
    }

    private void Sweep(long tick, MonotonicTime now)
    {
        // Set before the timers fire: what they arm belongs to later ticks.
        _swept = tick;
        bool complete = false;
        try
        {
            FireDue((int)(tick % Slots), now);
            complete = true;
        }
        finally
        {
            if (!complete)
            {
                // A timer threw. Its neighbours are still due, and the next call must find them.
                _swept = tick - 1;
                _next = Unknown;
            }
        }
    }

    private void FireDue(int slot, MonotonicTime now)
    {
        // Re-read the head each time: a fired timer may arm or disarm its neighbours.
        while (_slots[slot] is { } timer && timer.Deadline <= now)
        {
            Disarm(timer);
            timer.Fire();
        }
    }
}
