using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// The threads of a reactor, of which one at a time owns it. The owner lets go for each <see cref="BlockingCall"/>, and
/// nearly always takes it back unnoticed. If a standby thread has taken over meanwhile, it waits for the end of a turn.
/// </summary>
/// <remarks>Whoever resets <c>_openCall</c> from the number of a call to 0 owns the reactor.</remarks>
/// <param name="serve">Runs the reactor, until it ends or calls <see cref="HandBack"/>.</param>
internal sealed class ReactorThreads(IReactor reactor, MailboxTurns turns, TransportOptions options, Action serve)
{
    /// <summary>
    /// With so many threads blocked, the reactor waits for the last one. As many again may wait for their turn.
    /// </summary>
    private const int BlockedMax = 32;

    // Guards the four fields below it.
    private readonly object _gate = new();
    private readonly List<Thread> _threads = [];
    private int _idle;
    private long _offeredCall;
    private bool _hasEnded;

    // Written by the owner.
    private readonly Queue<ReturnedCall> _returned = new();
    private IBlockingCaller? _caller;
    private long _calls;
    private int _suspended;
    private long _resumed;

    private long _openCall;
    private int _awaitingTurn;

    /// <summary>The number of the last call. Like the next three, from any thread.</summary>
    public long Calls => Volatile.Read(ref _calls);

    /// <summary>The number of the call that the reactor waits for; 0 if it has an owner.</summary>
    public long OpenCall => Volatile.Read(ref _openCall);

    public bool HasSuspended => Volatile.Read(ref _suspended) > 0;

    /// <summary>How many suspended calls have returned so far.</summary>
    public long Resumed => Volatile.Read(ref _resumed);

    /// <summary>True if a thread waits for <see cref="HandBack"/>. Only for the owner.</summary>
    public bool HasReturned => _returned.Count > 0;

    public void Start()
    {
        lock (_gate)
        {
            StartThread(isOwner: true);
        }
    }

    public long BeginCall(IBlockingCaller caller)
    {
        long call = _calls + 1;
        _caller = caller;
        Volatile.Write(ref _calls, call);
        turns.Disown();
        Interlocked.Exchange(ref _openCall, call);
        return call;
    }

    public void EndCall(IBlockingCaller caller, long call)
    {
        if (TryOwn(call))
        {
            return;
        }

        ReturnedCall returned = new(_returned);
        Interlocked.Increment(ref _awaitingTurn);
        reactor.Post(returned);
        returned.Turn.Task.Wait();
        Interlocked.Decrement(ref _awaitingTurn);
        turns.Own();
        turns.Begin();
        Volatile.Write(ref _suspended, _suspended - 1);
        Volatile.Write(ref _resumed, _resumed + 1);
        caller.OnResumed();
    }

    /// <summary>Between two turns: the thread whose call has returned first owns the reactor from now on.</summary>
    public void HandBack()
    {
        ReturnedCall returned = _returned.Dequeue();
        turns.Disown();
        returned.Turn.SetResult();
    }

    /// <summary>Lets a standby thread take over, unless the call returns first. From any thread.</summary>
    public void Offer(long call)
    {
        lock (_gate)
        {
            _offeredCall = call;
            Monitor.Pulse(_gate);
            int threadsMax = BlockedMax + Math.Min(Volatile.Read(ref _awaitingTurn), BlockedMax);
            if (_idle > 0 || _hasEnded || _threads.Count >= threadsMax)
            {
                return;
            }

            try
            {
                StartThread(isOwner: false);
                _idle++;
            }
            catch (Exception failure) when (failure is OutOfMemoryException or ThreadStartException)
            {
                // The system has no thread now. The offer is repeated while the call lasts.
            }
        }
    }

    /// <summary>The reactor has ended, and no call is suspended.</summary>
    public void End()
    {
        lock (_gate)
        {
            _hasEnded = true;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Waits until all threads have ended, unless one of them calls.</summary>
    public void Join()
    {
        Thread first;
        lock (_gate)
        {
            if (_threads.Contains(Thread.CurrentThread))
            {
                return;
            }

            first = _threads[0];
        }

        // Once a thread has ended, the list does not change.
        first.Join();
        _threads.ForEach(static thread => thread.Join());
    }

    private void StartThread(bool isOwner)
    {
        Thread thread = new(() => Run(isOwner)) { Name = reactor.Name, IsBackground = true };
        thread.UnsafeStart();
        _threads.Add(thread);
    }

    private void Run(bool isOwner)
    {
        TimeSlice.Shorten();
        if (isOwner)
        {
            turns.Own();
            Serve();
        }

        while (AwaitTakeover())
        {
            Volatile.Write(ref _suspended, _suspended + 1);
            options.Takeovers.Increment();
            _caller!.OnSuspended();
            Serve();
        }
    }

    private void Serve()
    {
        serve();
        lock (_gate)
        {
            _idle++;
        }
    }

    /// <summary>False if the reactor has ended.</summary>
    private bool AwaitTakeover()
    {
        lock (_gate)
        {
            while (!_hasEnded)
            {
                if (_offeredCall != 0 && TryOwn(_offeredCall))
                {
                    _idle--;
                    return true;
                }

                Monitor.Wait(_gate);
            }

            return false;
        }
    }

    private bool TryOwn(long call)
    {
        if (Interlocked.CompareExchange(ref _openCall, 0, call) != call)
        {
            return false;
        }

        turns.Own();
        return true;
    }

    private sealed class ReturnedCall(Queue<ReturnedCall> queue) : WorkItem
    {
        public TaskCompletionSource Turn { get; } = new();

        public override void Run() => queue.Enqueue(this);
    }
}
