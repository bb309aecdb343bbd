using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// One thread and one epoll instance: a mailbox that also serves connections. A turn consists of due timers, posted
/// items, at most 256 events, what these have posted, a share of the <see cref="LowPriorityQueue"/>, and then the
/// connections that were closed or changed their event mask. Between turns it sleeps in the kernel until the next
/// timer, event or post: an idle reactor uses no CPU. If the thread blocks, <see cref="ReactorThreads"/> replaces it.
/// </summary>
internal sealed class EpollReactor : IReactor, IDisposable
{
    private readonly EpollSet _set = new();
    private readonly MailboxTurns _turns;
    private readonly LowPriorityQueue _lowPriority;
    private readonly Queue<EpollConnection> _attention = new();
    private readonly List<EpollReactor> _toWake = [];
    private readonly Lock _door = new();
    private byte[]? _scratch;
    private IdleSpin _spin;
    private int _eventCount;
    private int _nextEvent;
    private int _asleep;
    private int _accepted;
    private bool _hasPolled;
    private bool _stopping;
    private bool _isDoorClosed;

    public EpollReactor(EpollNetwork network, int index, TransportOptions options)
    {
        Network = network;
        Index = index;
        Name = $"reactor-{index}";
        Options = options;
        _turns = new MailboxTurns(Name, options.Time, options.OnFault);
        _lowPriority = new LowPriorityQueue(options.Time, _turns.Report);
        Threads = new ReactorThreads(this, _turns, options, Serve);
        Moves = new ConnectionMoves(this);
    }

    /// <summary>Its index among the network's reactors.</summary>
    public int Index { get; }

    public string Name { get; }

    public bool IsCurrent => _turns.IsCurrent;

    public MonotonicTime Now => _turns.Now;

    public EpollNetwork Network { get; }

    public TransportOptions Options { get; }

    /// <summary>The load of its connections, and moving them to other reactors.</summary>
    public ConnectionMoves Moves { get; }

    /// <summary>Accepted connections that it serves or will serve. Thread-safe.</summary>
    public int Accepted => Volatile.Read(ref _accepted);

    /// <summary>True while it sleeps. Thread-safe.</summary>
    public bool IsAsleep => Volatile.Read(ref _asleep) == 1;

    /// <summary>For copying file bytes to a socket where sendfile cannot; only within one call on this
    /// reactor.</summary>
    public byte[] Scratch => _scratch ??= GC.AllocateUninitializedArray<byte>(64 * 1024, pinned: true);

    public ReactorThreads Threads { get; }

    public long BeginBlocking(IBlockingCaller caller)
    {
        // Another thread can continue the events and posted items of a turn, but not its timers.
        if (!IsCurrent || _turns.IsFiringTimers || Volatile.Read(ref _stopping))
        {
            return 0;
        }

        long call = Threads.BeginCall(caller);
        Network.Watchdog.Wake();
        return call;
    }

    public void EndBlocking(IBlockingCaller caller, long number) => Threads.EndCall(caller, number);

    public void Post(WorkItem item)
    {
        // No lost wake-up: the reactor sets the flag and then checks the queue; the poster adds to the queue and then
        // checks the flag. Whichever comes second sees the other. While the reactor is busy a post costs neither a
        // system call nor an exchange of the flag.
        _turns.Post(item);
        if (!IsAsleep)
        {
            return;
        }

        if (Network.FindCurrent() is not { } poster)
        {
            Wake();
        }
        else if (!poster._toWake.Contains(this))
        {
            poster._toWake.Add(this);
        }
    }

    public void PostLowPriority(WorkItem item)
    {
        if (IsCurrent)
        {
            _lowPriority.Add(item);
        }
        else
        {
            Post(new LowPriorityItem(_lowPriority, item));
        }
    }

    public void Arm(TimerItem timer, TimeSpan delay) => _turns.Arm(timer, delay);

    public void Disarm(TimerItem timer) => _turns.Disarm(timer);

    public void Connect(IPEndPoint remote, IConnectionAcceptor acceptor) =>
        Post(new ConnectItem(this, remote, acceptor));

    public void Watch(EpollTarget target, uint events) => _set.Register(target, events);

    /// <summary>The number of slots that are or were in use.</summary>
    public int Slots => _set.Slots;

    /// <summary>The target in a slot, or null.</summary>
    public EpollTarget? TargetAt(int slot) => _set.TargetAt(slot);

    public void ChangeWatch(EpollTarget target, uint events) => _set.Modify(target, events);

    public void Unwatch(EpollTarget target) => _set.Unregister(target);

    public void Forget(EpollTarget target) => _set.Forget(target);

    /// <summary>Settles the connection after the events of this turn.</summary>
    public void NoteAttention(EpollConnection connection) => _attention.Enqueue(connection);

    /// <summary>See <see cref="IdleSpin.SentFile"/>.</summary>
    public void NoteFileSent() => _spin.SentFile();

    public void Report(Exception fault) => _turns.Report(fault);

    /// <summary>Begins to serve a connected socket. Takes ownership of the socket in any case.</summary>
    public void Adopt(int socket, IPEndPoint remote, IConnectionAcceptor acceptor, bool isAccepted)
    {
        if (_stopping)
        {
            Libc.Close(socket);
            return;
        }

        SocketCalls.Prepare(socket);
        EpollConnection connection = new(this, socket, SocketCalls.LocalOf(socket), remote)
        {
            IsAccepted = isAccepted,
        };
        connection.Begin(acceptor);
    }

    /// <summary>From any thread.</summary>
    public void CountAccepted(int more) => Interlocked.Add(ref _accepted, more);

    /// <summary>
    /// Takes over a connection from the calling reactor. False if this reactor has ended and would never serve it.
    /// </summary>
    public bool TryTake(EpollConnection connection)
    {
        lock (_door)
        {
            if (!_isDoorClosed)
            {
                connection.HandOverTo(this);
            }

            return !_isDoorClosed;
        }
    }

    /// <summary>Closes everything and ends the thread. Waits for it, unless called from the reactor.</summary>
    public void Dispose()
    {
        Volatile.Write(ref _stopping, true);
        _set.Wake();
        Threads.Join();
    }

    /// <summary>Begins with the rest of the turn in which another thread has blocked, if there is one.</summary>
    private void Serve()
    {
        while (true)
        {
            MonotonicTime ended = RunTurn();
            // One for each poll, or the calls to a slow disk would follow each other and no socket would be read.
            if (_hasPolled && Threads.HasReturned)
            {
                _hasPolled = false;
                Threads.HandBack();
                return;
            }

            if (Volatile.Read(ref _stopping) && !Threads.HasSuspended)
            {
                End();
                return;
            }

            (_nextEvent, _eventCount) = (0, AwaitEvents(ended));
            _hasPolled = true;
        }
    }

    /// <returns>When it ended.</returns>
    private MonotonicTime RunTurn()
    {
        _turns.Run();
        WakeOthers();
        int served = 0;
        while (_nextEvent < _eventCount)
        {
            served += Dispatch(_nextEvent++) ? 1 : 0;
            WakeOthers();
        }

        // What the events have posted, like the response to a waiting fetch, needs no turn of its own.
        _turns.RunPosted();
        if (!_lowPriority.IsEmpty)
        {
            WakeOthers();
            _lowPriority.RunShare(_turns.Now);
        }

        GiveAttention();
        MonotonicTime ended = Options.Time.Monotonic;
        Options.Turns.Record((ended - _turns.Now).Ticks / TimeSpan.TicksPerMicrosecond);
        Moves.OnTurnEnded(_turns.Now, ended, served);
        return ended;
    }

    /// <param name="now">When the last turn ended.</param>
    private int AwaitEvents(MonotonicTime now)
    {
        WakeOthers();
        if (_attention.Count > 0 || !_lowPriority.IsEmpty || Threads.HasReturned)
        {
            return _set.Wait(0);
        }

        if (_spin.IsWorthwhile)
        {
            bool found = TryLook(now + IdleSpin.LookMax, out int early);
            _spin.Looked(found);
            if (found)
            {
                return early;
            }
        }

        Interlocked.Exchange(ref _asleep, 1);
        int events = _set.Wait(_turns.SleepMilliseconds(now));
        Volatile.Write(ref _asleep, 0);
        _spin.Slept(Options.Time.Monotonic - now);
        return events;
    }

    /// <summary>
    /// Wakes the reactors that got work from this one. Done after the timers and items of a turn and after each event,
    /// and not with each post, so that a follower on another reactor is sent the records of all requests that have
    /// arrived together, and not of the first alone.
    /// </summary>
    private void WakeOthers()
    {
        if (_toWake.Count > 0)
        {
            _toWake.ForEach(static reactor => reactor.Wake());
            _toWake.Clear();
        }
    }

    private void Wake()
    {
        if (Interlocked.Exchange(ref _asleep, 0) == 1)
        {
            _set.Wake();
        }
    }

    /// <summary>
    /// Polls for events without sleeping; false if none occurs in time. Meanwhile a post needs no wake-up.
    /// </summary>
    private bool TryLook(MonotonicTime until, out int events)
    {
        do
        {
            events = _set.Wait(0);
            if (events > 0 || _turns.HasPosted)
            {
                return true;
            }
        }
        while (Options.Time.Monotonic < until);

        return false;
    }

    /// <summary>False for a wake-up, and for a target that was removed.</summary>
    private bool Dispatch(int index)
    {
        EpollTarget? target = _set.TargetOf(index, out uint events);
        if (target is null)
        {
            return false;
        }

        try
        {
            target.OnEvents(events);
        }
        catch (Exception fault)
        {
            Report(fault);
            target.Close();
        }

        return true;
    }

    private void GiveAttention()
    {
        while (_attention.TryDequeue(out EpollConnection? connection))
        {
            try
            {
                connection.Settle();
            }
            catch (Exception fault)
            {
                Report(fault);
            }
        }
    }

    private void End()
    {
        lock (_door)
        {
            _isDoorClosed = true;
        }

        // Sockets that were posted to this reactor are still in a queue: Adopt closes them now. Connections that were
        // moved here are closed with the others.
        _turns.Run();
        foreach (EpollTarget target in _set.Targets())
        {
            target.Close();
        }

        GiveAttention();
        _lowPriority.RunAll();
        GiveAttention();
        WakeOthers();
        _set.Dispose();
        Threads.End();
    }

    private sealed class LowPriorityItem(LowPriorityQueue queue, WorkItem item) : WorkItem
    {
        public override void Run() => queue.Add(item);
    }
}
