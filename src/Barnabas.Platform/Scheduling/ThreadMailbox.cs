using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// A mailbox with a thread of its own, which sleeps until a post or a timer and never polls. While it sleeps, other
/// threads can run a turn of the mailbox themselves. The thread is created when it is first needed.
/// </summary>
internal sealed class ThreadMailbox : IMailbox, IDisposable
{
    private readonly MailboxTurns _turns;
    private readonly ThreadStarter _starter;
    private readonly object _gate = new();
    private Thread? _thread;

    // Held by the thread that runs the mailbox: its own, or briefly a caller of <c>TryEnter</c>.
    private readonly Lock _turn = new();
    private MonotonicTime _sleepsUntil = MonotonicTime.Never;
    private bool _hasEnded;

    private bool _woken;
    private bool _stopping;

    public ThreadMailbox(string name, TimeProvider time, ThreadStarter starter, Action<string, Exception> onFault)
    {
        Name = name;
        _starter = starter;
        _turns = new MailboxTurns(name, time, onFault);
    }

    public string Name { get; }

    public bool IsCurrent => _turns.IsCurrent;

    public MonotonicTime Now => _turns.Now;

    public bool LacksThread
    {
        get
        {
            lock (_gate)
            {
                return _woken && _thread is null;
            }
        }
    }

    public void Post(WorkItem item)
    {
        if (_turns.Post(item))
        {
            Wake();
        }
    }

    public void Arm(TimerItem timer, TimeSpan delay) => _turns.Arm(timer, delay);

    public void Disarm(TimerItem timer) => _turns.Disarm(timer);

    public bool TryEnter()
    {
        if (_turns.IsCurrent || _turns.HasPosted || !_turn.TryEnter())
        {
            return false;
        }

        // Checked again, because what was posted before comes first.
        if (_turns.HasPosted || _hasEnded)
        {
            _turn.Exit();
            return false;
        }

        _turns.Own();
        _turns.Begin();
        return true;
    }

    public void Leave()
    {
        // What this thread has posted has woken nobody.
        bool hasWork = _turns.HasPosted || _turns.NextDeadline < _sleepsUntil;
        _turns.Disown();
        _turn.Exit();
        if (hasWork)
        {
            Wake();
        }
    }

    /// <summary>
    /// Runs what was posted, drops the timers, and ends the thread. Waits for it, unless called from the mailbox.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Volatile.Write(ref _stopping, true);
            Wake();
        }

        if (IsCurrent)
        {
            return;
        }

        if (_thread is null)
        {
            // A visitor may still run, or somebody may be posting.
            Loop();
        }
        else
        {
            _thread.Join();
        }
    }

    private void Loop()
    {
        int sleep = 0;
        while (!_hasEnded)
        {
            if (sleep != 0)
            {
                Sleep(sleep);
            }

            lock (_turn)
            {
                sleep = RunTurn();
            }
        }
    }

    /// <summary>Returns how long to sleep afterwards.</summary>
    private int RunTurn()
    {
        bool stopping = Volatile.Read(ref _stopping);
        _turns.Own();
        _turns.Run();
        int sleep = _turns.SleepMilliseconds();
        _sleepsUntil = _turns.NextDeadline;
        _hasEnded = stopping && !_turns.HasPosted;
        _turns.Disown();
        return sleep;
    }

    private void Wake()
    {
        lock (_gate)
        {
            _woken = true;
            Monitor.Pulse(_gate);
            if (_thread is null && !_stopping)
            {
                _thread = _starter.TryStart(Name, Loop, retry: Wake);
            }
        }
    }

    private void Sleep(int milliseconds)
    {
        lock (_gate)
        {
            if (!_woken)
            {
                // May return early; the next turn then finds nothing to do and sleeps again.
                Monitor.Wait(_gate, milliseconds);
            }

            _woken = false;
        }
    }
}
