using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// Runs work items one at a time, in the order in which they were posted. State that belongs to a mailbox (a
/// connection, a coordinator, the controller) is accessed only from it and needs no lock.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMailbox
{
    /// <summary>For logs and traces: <c>reactor-0</c>, <c>controller</c>.</summary>
    string Name { get; }

    /// <summary>True if called from this mailbox.</summary>
    bool IsCurrent { get; }

    /// <summary>The time at which the current turn began. Only from the mailbox.</summary>
    MonotonicTime Now { get; }

    /// <summary>True while items wait because the mailbox's only thread cannot be started. Thread-safe.</summary>
    bool LacksThread => false;

    /// <summary>Posts an item. Thread-safe; never blocks and never fails.</summary>
    void Post(WorkItem item);

    /// <summary>
    /// Fires the timer once, on this mailbox, not before <paramref name="delay"/> has passed and on an idle machine at
    /// most about 10 ms later. Arming an armed timer resets it. Only from the mailbox.
    /// </summary>
    void Arm(TimerItem timer, TimeSpan delay);

    /// <summary>Cancels an armed timer; does nothing if it is not armed. Only from the mailbox.</summary>
    void Disarm(TimerItem timer);

    /// <summary>
    /// If the mailbox has nothing to do, the caller runs it until <see cref="Leave"/>, as a turn of the mailbox: for
    /// work of some microseconds, for which waking its thread, and being woken by it, would cost more than the work.
    /// Never waits. False if the mailbox is busy or takes no visitors; then an item is to be posted. Thread-safe.
    /// </summary>
    bool TryEnter() => false;

    /// <summary>Ends the turn that began with <see cref="TryEnter"/>.</summary>
    void Leave()
    {
    }
}
