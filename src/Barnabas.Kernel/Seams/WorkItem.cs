using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// A unit of work for a mailbox. It is its own queue node, so posting does not allocate, and the length of a queue is
/// bounded by the number of items that exist. An item is in at most one queue: posting it again before it has run does
/// nothing, which merges repeated wake-ups into one.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class WorkItem
{
    private int _posted;

    internal WorkItem? Next { get; set; }

    /// <summary>Runs on the mailbox. It may post itself again.</summary>
    public abstract void Run();

    internal bool TryMarkPosted() => Interlocked.Exchange(ref _posted, 1) == 0;

    /// <summary>
    /// A full fence: what <see cref="Run"/> reads is read after the mark is gone. With a mere release write the
    /// processor may read first, and the state that a poster wrote before it found the mark still set would be seen by
    /// nobody.
    /// </summary>
    internal void MarkTaken() => Interlocked.Exchange(ref _posted, 0);
}
