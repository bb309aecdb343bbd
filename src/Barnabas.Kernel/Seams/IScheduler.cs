using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Creates the mailboxes of a node: with threads, or in simulations as turns of a single thread.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IScheduler
{
    /// <summary>A mailbox for work that does not block on disk or network.</summary>
    IMailbox CreateMailbox(string name);

    /// <summary>
    /// A mailbox for blocking work (metadata log, flushes, cold reads, recovery, deletion). With
    /// <paramref name="threads"/> above 1 its items run concurrently, in no particular order, and it has no timers.
    /// </summary>
    IMailbox CreateBlockingMailbox(string name, int threads);
}
