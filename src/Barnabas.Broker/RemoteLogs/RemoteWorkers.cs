using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Threads for calls that block on the store. Their number may change at any time (KIP-1105).</summary>
/// <param name="home">Gets the results.</param>
internal sealed class RemoteWorkers(string name, IScheduler scheduler, IMailbox home, Func<int> threads)
{
    private const int ThreadsMax = 64;

    private readonly Lock _lock = new();
    private readonly Queue<Action> _queue = new();
    private readonly Stack<IMailbox> _idle = new();
    private int _created;

    public int Waiting => _queue.Count;

    /// <summary>From 0 to 1.</summary>
    public double IdleShare => Math.Max(0, 1 - ((double)(_created - _idle.Count) / Limit));

    private int Limit => Math.Min(ThreadsMax, threads());

    /// <summary>From any thread.</summary>
    public void Post(Action work)
    {
        lock (_lock)
        {
            _queue.Enqueue(work);
            Dispatch();
        }
    }

    /// <param name="done">Gets the failure of the store or the disk; null after success.</param>
    public void Run(Action work, Action<string?> done) => Post(() =>
    {
        string? problem = null;
        try
        {
            work();
        }
        catch (Exception failure) when (failure is Tiering.StoreException or DiskException)
        {
            problem = failure.Message;
        }

        home.Post(new ActionItem(() => done(problem)));
    });

    /// <summary>Drops the work that has not begun, and all later work.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            threads = static () => 0;
        }
    }

    private void Dispatch()
    {
        while (_created - _idle.Count < Limit && _queue.TryDequeue(out Action? work))
        {
            IMailbox thread = _idle.TryPop(out IMailbox? idle)
                ? idle
                : scheduler.CreateBlockingMailbox($"{name}-{_created++}", threads: 1);
            thread.Post(new ActionItem(() =>
            {
                work();
                lock (_lock)
                {
                    _idle.Push(thread);
                    Dispatch();
                }
            }));
        }
    }
}
