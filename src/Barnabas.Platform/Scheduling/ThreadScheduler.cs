using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>Mailboxes with threads of their own.</summary>
public sealed class ThreadScheduler : IScheduler, IDisposable
{
    private readonly TimeProvider _time;
    private readonly Action<string, Exception> _onFault;
    private readonly ThreadStarter _starter;
    private readonly Lock _gate = new();
    private readonly Stack<IDisposable> _mailboxes = [];

    /// <param name="onFault">
    /// Called with the name of a mailbox and the exception that a work item or timer threw, on the mailbox's thread.
    /// The mailbox continues. Also called, on another thread, if the thread of a mailbox cannot be started yet.
    /// </param>
    public ThreadScheduler(TimeProvider time, Action<string, Exception> onFault)
        : this(time, onFault, static thread => thread.UnsafeStart())
    {
    }

    internal ThreadScheduler(TimeProvider time, Action<string, Exception> onFault, Action<Thread> start)
    {
        _time = time;
        _onFault = onFault;
        _starter = new ThreadStarter(start, onFault);
    }

    public IMailbox CreateMailbox(string name) => Keep(new ThreadMailbox(name, _time, _starter, _onFault));

    public IMailbox CreateBlockingMailbox(string name, int threads) => threads == 1
        ? CreateMailbox(name)
        : Keep(new ThreadCrew(name, threads, _time, _starter, _onFault));

    /// <summary>
    /// Ends the mailboxes, the newest first, after each has run what was posted to it. Waits for their threads.
    /// </summary>
    public void Dispose()
    {
        // The remaining work can create further mailboxes.
        while (TakeNewest() is { } mailbox)
        {
            mailbox.Dispose();
        }

        _starter.Dispose();
    }

    private IDisposable? TakeNewest()
    {
        lock (_gate)
        {
            return _mailboxes.TryPop(out IDisposable? newest) ? newest : null;
        }
    }

    private T Keep<T>(T mailbox)
        where T : IMailbox, IDisposable
    {
        lock (_gate)
        {
            _mailboxes.Push(mailbox);
        }

        return mailbox;
    }
}
