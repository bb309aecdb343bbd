namespace Barnabas.Platform;

/// <summary>
/// Starts the threads of mailboxes. If the system refuses one, as at its limit of threads, the mailbox's retry callback
/// runs a little later, because nothing else may ever wake it. The retry thread is therefore started in advance.
/// </summary>
internal sealed class ThreadStarter : IDisposable
{
    private const int RetryDelayMs = 200;

    private readonly Action<Thread> _start;
    private readonly Action<string, Exception> _onFault;
    private readonly object _gate = new();
    private readonly Thread _thread;
    private Dictionary<Action, (string Name, Exception Failure)> _refused = [];
    private bool _stopping;

    /// <param name="onFault">Called once for a mailbox, however long its thread is refused.</param>
    public ThreadStarter(Action<Thread> start, Action<string, Exception> onFault)
    {
        (_start, _onFault) = (start, onFault);
        _thread = new Thread(Loop) { Name = "thread-starter", IsBackground = true };
        _thread.UnsafeStart();
    }

    /// <returns>Null if it cannot be started now; <paramref name="retry"/> is then called later.</returns>
    public Thread? TryStart(string name, ThreadStart body, Action retry)
    {
        try
        {
            Thread thread = new(body) { Name = name, IsBackground = true };
            _start(thread);
            return thread;
        }
        catch (Exception failure) when (failure is OutOfMemoryException or ThreadStartException)
        {
            lock (_gate)
            {
                _refused[retry] = (name, failure);
                Monitor.Pulse(_gate);
            }

            return null;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _stopping = true;
            Monitor.Pulse(_gate);
        }

        if (_thread != Thread.CurrentThread)
        {
            _thread.Join();
        }
    }

    private void Loop()
    {
        HashSet<string> reported = [];
        while (TakeRefused() is { } refused)
        {
            Thread.Sleep(RetryDelayMs);
            foreach ((Action retry, (string name, Exception failure)) in refused)
            {
                if (reported.Add(name))
                {
                    _onFault(name, new InvalidOperationException("A thread cannot be started; retrying.", failure));
                }

                retry();
            }
        }
    }

    /// <summary>Waits until a thread has failed to start; null after disposal.</summary>
    private Dictionary<Action, (string Name, Exception Failure)>? TakeRefused()
    {
        lock (_gate)
        {
            while (_refused.Count == 0 && !_stopping)
            {
                Monitor.Wait(_gate);
            }

            Dictionary<Action, (string Name, Exception Failure)> taken = _refused;
            _refused = [];
            return _stopping ? null : taken;
        }
    }
}
