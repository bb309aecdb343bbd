using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// A connected socket of a reactor. It is closed on the reactor's thread by <see cref="Close"/>, which the handler, a
/// failed call or the reactor may call; only the first call has an effect. The descriptor is closed immediately;
/// <see cref="IConnectionHandler.OnClosed"/> follows after the events of the turn.
/// </summary>
internal sealed unsafe class EpollConnection : EpollTarget, IConnection
{
    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int More = 0x8000;
    private const int InputOutputError = 5;

    /// <summary>In place of an event mask: the one event of <see cref="EpollSet.OneShot"/> has been reported.</summary>
    private const uint Disarmed = uint.MaxValue;

    // Read by any thread, which may see an outdated value.
    private volatile EpollReactor _reactor;
    private IConnectionHandler? _handler;
    private bool _wantsReadable = true;
    private bool _wantsWritable;
    private bool _isLowPriority;
    private uint _watched;

    /// <summary>The events that wait in the reactor's queue of low priority.</summary>
    private uint _deferred;
    private DeferredItem? _deferredItem;
    private bool _needsAttention;
    private bool _closed;
    private int _interval;
    private long _work;

    public EpollConnection(EpollReactor reactor, int socket, IPEndPoint local, IPEndPoint remote)
        : base(socket)
    {
        _reactor = reactor;
        Local = local;
        Remote = remote;
        Id = reactor.Network.NextConnectionId();
    }

    public IReactor Reactor => _reactor;

    public long Id { get; }

    public IPEndPoint Local { get; }

    public IPEndPoint Remote { get; }

    /// <summary>It was accepted by a listener, and counts when new connections are distributed.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>The reactor's interval before which no other move is tried.</summary>
    public int StaysUntil { get; set; }

    private uint Wanted => (_wantsReadable ? EpollSet.Readable : 0) | (_wantsWritable ? EpollSet.Writable : 0)
        | (_isLowPriority ? EpollSet.OneShot : 0);

    /// <summary>Asks the acceptor for a handler; closes the connection if it is refused.</summary>
    public void Begin(IConnectionAcceptor acceptor)
    {
        try
        {
            _handler = acceptor.Accept(this);
            if (_handler is not null && !_closed)
            {
                _watched = Wanted;
                _reactor.Watch(this, _watched);
                return;
            }
        }
        catch (Exception fault)
        {
            // Also if the kernel watches no more sockets. It must not end the listener, which is calling.
            _reactor.Report(fault);
        }

        Close();
    }

    public IoResult Receive(Span<byte> destination)
    {
        if (_closed)
        {
            return IoResult.Closed;
        }

        if (destination.IsEmpty)
        {
            return IoResult.Done(0);
        }

        fixed (byte* start = destination)
        {
            nint count;
            do
            {
                count = Libc.Receive(Descriptor, start, (nuint)destination.Length, DontWait);
            }
            while (count < 0 && Errno.Last == Errno.Interrupted);

            return count == 0 ? Ended() : Result(count);
        }
    }

    public IoResult Send(ReadOnlySpan<byte> source, bool more = false)
    {
        if (_closed)
        {
            return IoResult.Closed;
        }

        int flags = DontWait | NoSignal | (more ? More : 0);
        fixed (byte* start = source)
        {
            nint count;
            do
            {
                count = Libc.Send(Descriptor, start, (nuint)source.Length, flags);
            }
            while (count < 0 && Errno.Last == Errno.Interrupted);

            return Result(count);
        }
    }

    public IoResult SendFile(IDiskFile file, long position, int count)
    {
        if (_closed)
        {
            return IoResult.Closed;
        }

        if (file is not LinuxFile linux)
        {
            return SendCopy(file, position, count);
        }

        _reactor.NoteFileSent();
        nint sent;
        do
        {
            long at = position;
            sent = Libc.SendFile(Descriptor, linux.Handle, &at, (nuint)count);
        }
        while (sent < 0 && Errno.Last == Errno.Interrupted);

        if (sent < 0 && Errno.Last == InputOutputError)
        {
            // The only disk error here: the owner of the file must learn of it.
            throw DiskFailure.FromErrno(InputOutputError, "sendfile", file.Path);
        }

        return Result(sent);
    }

    public void NotifyWhenWritable(bool on)
    {
        _wantsWritable = on;
        NoteAttention();
    }

    public void NotifyWhenReadable(bool on)
    {
        _wantsReadable = on;
        NoteAttention();
    }

    public void SetLowPriority(bool on)
    {
        _isLowPriority = on;
        NoteAttention();
    }

    public void Abort()
    {
        if (!_closed)
        {
            SocketCalls.ResetOnClose(Descriptor);
            Close();
        }
    }

    public override void Close()
    {
        if (_closed)
        {
            return;
        }

        Invariant.That(_reactor.IsCurrent, "a connection is touched only from its reactor");
        _closed = true;
        CountHere(-1);
        _reactor.Forget(this);
        Libc.Close(Descriptor);
        NoteAttention();
    }

    /// <summary>
    /// Reports the end of the connection to the handler, or a changed event mask to epoll. Done once per turn, so that
    /// a mask that was changed back costs no system call.
    /// </summary>
    public void Settle()
    {
        _needsAttention = false;
        if (_closed)
        {
            IConnectionHandler? handler = _handler;
            _handler = null;
            handler?.OnClosed();
        }
        else if (Slot >= 0 && Wanted != _watched)
        {
            _watched = Wanted;
            _reactor.ChangeWatch(this, _watched);
        }
    }

    public override void OnEvents(uint events)
    {
        if ((_watched & EpollSet.OneShot) == 0)
        {
            Deliver(events);
            return;
        }

        if (_deferred == 0)
        {
            _reactor.PostLowPriority(_deferredItem ??= new DeferredItem(this));
        }

        (_watched, _deferred) = (Disarmed, _deferred | events);
    }

    private void DeliverDeferred()
    {
        (uint events, _deferred) = (_deferred, 0);
        if (_closed)
        {
            return;
        }

        // To be watched again.
        NoteAttention();
        try
        {
            Deliver(events);
        }
        catch
        {
            Close();
            throw;
        }
    }

    private void Deliver(uint events)
    {
        bool broken = (events & (EpollSet.Error | EpollSet.HangUp)) != 0;
        if (broken && !_wantsReadable)
        {
            // The error is reported in every turn, and a handler that does not read would never notice it.
            Close();
            return;
        }

        if (_wantsReadable && (broken || (events & EpollSet.Readable) != 0))
        {
            _handler!.OnReadable();
        }

        if (!_closed && _wantsWritable && (broken || (events & EpollSet.Writable) != 0))
        {
            _handler!.OnWritable();
        }
    }

    /// <summary>
    /// Its load in this interval, in bytes; calls count as <see cref="ConnectionMoves.CallWork"/> each.
    /// </summary>
    public long WorkIn(int interval) => _interval == interval ? _work : 0;

    /// <summary>
    /// Moves to another reactor unless work is pending here. Called after the events of the turn: none of them can
    /// reach the connection here any more, and unread data is reported again on the other reactor.
    /// </summary>
    public bool TryMoveTo(EpollReactor target)
    {
        if (_closed || _needsAttention || _deferred != 0 || _wantsWritable || !_wantsReadable || !_handler!.TryLeave())
        {
            return false;
        }

        _reactor.Unwatch(this);
        if (target.TryTake(this))
        {
            return true;
        }

        // The network is being disposed.
        Close();
        return false;
    }

    /// <summary>The last call from the old reactor.</summary>
    public void HandOverTo(EpollReactor target)
    {
        CountHere(-1);
        ArriveItem arrival = new(this);
        _reactor = target;
        CountHere(1);
        target.Post(arrival);
    }

    private void Arrive()
    {
        if (_closed)
        {
            return;
        }

        StaysUntil = 0;
        _interval = 0;
        _reactor.Moves.OnArrived();
        try
        {
            _handler!.OnMoved();
        }
        catch (Exception fault)
        {
            _reactor.Report(fault);
            Close();
        }

        if (!_closed)
        {
            _watched = Wanted;
            _reactor.Watch(this, _watched);
        }
    }

    private void CountHere(int more)
    {
        if (IsAccepted)
        {
            _reactor.CountAccepted(more);
        }
    }

    private IoResult SendCopy(IDiskFile file, long position, int count)
    {
        Span<byte> piece = _reactor.Scratch.AsSpan(0, Math.Min(count, _reactor.Scratch.Length));
        int read = file.Read(piece, position);
        return read == 0 ? IoResult.Done(0) : Send(piece[..read]);
    }

    private IoResult Result(nint count)
    {
        Charge(Math.Max(count, 0));
        if (count >= 0)
        {
            return IoResult.Done((int)count);
        }

        return Errno.Last == Errno.TryAgain ? IoResult.WouldBlock : Ended();
    }

    private IoResult Ended()
    {
        Close();
        return IoResult.Closed;
    }

    private void Charge(long bytes)
    {
        ConnectionMoves moves = _reactor.Moves;
        if (_interval != moves.Interval)
        {
            _interval = moves.Interval;
            _work = 0;
        }

        long work = ConnectionMoves.CallWork + bytes;
        _work += work;
        moves.Charge(work);
    }

    private void NoteAttention()
    {
        if (!_needsAttention)
        {
            _needsAttention = true;
            _reactor.NoteAttention(this);
        }
    }

    private sealed class DeferredItem(EpollConnection connection) : WorkItem
    {
        public override void Run() => connection.DeliverDeferred();
    }

    private sealed class ArriveItem(EpollConnection connection) : WorkItem
    {
        public override void Run() => connection.Arrive();
    }
}
