using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>
/// One end of a simulated connection. States: connecting, open, closed. An open end may be broken, which the next call
/// reports. <see cref="IConnectionHandler.OnClosed"/> comes once, when the closing turn ends.
/// </summary>
internal sealed class SimulatedConnection : IConnection
{
    private readonly SimulatedReactor _reactor;
    private readonly Action _deliver;
    private readonly Action _serveReadable;
    private SimulatedConnection _peer;
    private SimulatedStream _incoming;
    private SimulatedStream _outgoing;
    private IConnectionHandler? _handler;
    private bool _wantsReadable = true;
    private bool _wantsWritable;
    private bool _readablePlanned;
    private bool _writablePlanned;
    private bool _deliveryPlanned;
    private bool _broken;
    private bool _closed;
    private bool _gone;
    private bool _goneSilently;
    private long _stalledSince = -1;

    public SimulatedConnection(SimulatedReactor reactor, long id, IPEndPoint local, IPEndPoint remote)
    {
        _reactor = reactor;
        _deliver = Deliver;
        Action notifyReadable = NotifyReadable;
        _serveReadable = () => reactor.Serve(notifyReadable);
        Id = id;
        Local = local;
        Remote = remote;
        _peer = this;
        _incoming = _outgoing = new SimulatedStream(0);
    }

    public IReactor Reactor => _reactor;

    public long Id { get; }

    public IPEndPoint Local { get; }

    public IPEndPoint Remote { get; }

    /// <summary>This end has opened the connection.</summary>
    public bool IsOutbound { get; init; }

    private SimulatedWorld World => _reactor.World;

    private SimulatedNode Node => _reactor.Owner.Node;

    private bool IsReadable => _broken || _incoming.Arrived > 0 || (_incoming.Ended && _incoming.InFlight == 0);

    public static void Join(SimulatedConnection one, SimulatedConnection other)
    {
        SimulatedNetworkOptions options = one.World.Options.Network;
        SimulatedRandom random = one.World.Random;
        one._outgoing = new SimulatedStream((int)random.Between(options.WindowBytesMin, options.WindowBytesMax));
        one._incoming = new SimulatedStream((int)random.Between(options.WindowBytesMin, options.WindowBytesMax));
        (other._outgoing, other._incoming) = (one._incoming, one._outgoing);
        (one._peer, other._peer) = (other, one);
        one.Node.Adopt(one);
        other.Node.Adopt(other);
    }

    /// <summary>Asks the acceptor for a handler. A turn of the reactor.</summary>
    public void Begin(IConnectionAcceptor acceptor)
    {
        World.Trace.Record(SimulatedTraceKind.Accept, Node.Index, Id);
        if (_gone)
        {
            return;
        }

        _handler = acceptor.Accept(this);
        if (_handler is null)
        {
            Close();
        }
        else
        {
            PlanReadable();
        }
    }

    public IoResult Receive(Span<byte> destination)
    {
        CheckTurn();
        if (_closed)
        {
            return IoResult.Closed;
        }

        if (!_broken && _incoming.Arrived > 0)
        {
            int count = _incoming.Take(destination);
            World.Trace.Record(SimulatedTraceKind.Receive, Id, count);
            _peer.PlanWritable();
            return IoResult.Done(count);
        }

        if (IsReadable)
        {
            Close();
            return IoResult.Closed;
        }

        return IoResult.WouldBlock;
    }

    public IoResult Send(ReadOnlySpan<byte> source, bool more = false)
    {
        CheckTurn();
        if (_broken)
        {
            Close();
        }

        if (_closed)
        {
            return IoResult.Closed;
        }

        int count = Math.Min(source.Length, _outgoing.Free);
        if (count == 0)
        {
            return source.IsEmpty ? IoResult.Done(0) : IoResult.WouldBlock;
        }

        if (World.Random.OneIn(2 * World.Options.Network.SplitOneIn))
        {
            count = 1 + World.Random.Next(count);
        }

        _outgoing.Append(source[..count]);
        World.Trace.Record(SimulatedTraceKind.Send, Id, source[..count]);
        PlanDelivery();
        return IoResult.Done(count);
    }

    public IoResult SendFile(IDiskFile file, long position, int count)
    {
        CheckTurn();
        if (!_closed && !_broken && _outgoing.Free == 0)
        {
            return IoResult.WouldBlock;
        }

        byte[] piece = new byte[Math.Clamp(count, 0, Math.Max(1, _outgoing.Free))];
        int read = file.Read(piece, position);
        return read == 0 && !_broken && !_closed ? IoResult.Done(0) : Send(piece.AsSpan(0, read));
    }

    public void NotifyWhenWritable(bool on)
    {
        CheckTurn();
        _wantsWritable = on;
        PlanWritable();
    }

    public void NotifyWhenReadable(bool on)
    {
        CheckTurn();
        _wantsReadable = on;
        PlanReadable();
    }

    public void Close()
    {
        CheckTurn();
        if (_closed)
        {
            return;
        }

        _closed = true;
        World.Trace.Record(SimulatedTraceKind.Close, Id);
        if (_incoming.Arrived > 0 && !_broken)
        {
            // Unread bytes are discarded, and TCP resets the connection, which may overtake the last bytes sent.
            _outgoing.End();
            World.Plan(World.Links.DrawDelay(), null, _peer.Break);
        }
        else
        {
            _outgoing.End();
            PlanDelivery();
        }

        _reactor.NoteClosed(this);
    }

    /// <summary>Notifies the handler at the end of the turn in which the connection was closed.</summary>
    public void FinishClose()
    {
        if (!_gone)
        {
            _gone = true;
            Node.Forget(this);
            _handler?.OnClosed();
        }
    }

    /// <summary>The process of this end has ended.</summary>
    public void Vanish(bool silently)
    {
        _gone = true;
        _closed = true;
        _goneSilently = silently;
        if (!silently)
        {
            World.Plan(World.Links.DrawDelay(), null, _peer.Break);
        }
    }

    public void BreakBoth()
    {
        Break();
        World.Plan(World.Links.DrawDelay(), null, _peer.Break);
    }

    private void Break()
    {
        if (_gone || _broken)
        {
            return;
        }

        World.Trace.Record(SimulatedTraceKind.Reset, Id);
        _broken = true;
        _incoming.LoseInFlight();
        // A broken connection is reported even if the handler has turned its notifications off.
        World.Plan(TimeSpan.Zero, _reactor.Owner, () => _reactor.Serve(NotifyBroken));
    }

    private void NotifyBroken()
    {
        if (_closed || _handler is null)
        {
            return;
        }

        if (_wantsReadable)
        {
            _handler.OnReadable();
        }
        else
        {
            Close();
        }
    }

    private void PlanReadable()
    {
        if (_readablePlanned || _closed || !_wantsReadable || _handler is null || !IsReadable)
        {
            return;
        }

        _readablePlanned = true;
        World.Plan(World.DrawPostDelay(), _reactor.Owner, _serveReadable);
    }

    private void NotifyReadable()
    {
        _readablePlanned = false;
        if (!_closed && _wantsReadable && IsReadable)
        {
            _handler!.OnReadable();
            PlanReadable();
        }
    }

    private void PlanWritable()
    {
        if (_writablePlanned || _closed || !_wantsWritable || (_outgoing.Free == 0 && !_broken))
        {
            return;
        }

        _writablePlanned = true;
        World.Plan(World.DrawPostDelay(), _reactor.Owner, () => _reactor.Serve(NotifyWritable));
    }

    private void NotifyWritable()
    {
        _writablePlanned = false;
        if (!_closed && _wantsWritable && (_outgoing.Free > 0 || _broken))
        {
            _handler?.OnWritable();
            PlanWritable();
        }
    }

    private void PlanDelivery()
    {
        if (!_deliveryPlanned)
        {
            _deliveryPlanned = true;
            World.Plan(World.Links.DrawDelay(), null, _deliver);
        }
    }

    // The part of the network: continues after the sender has closed the connection or ended.
    private void Deliver()
    {
        _deliveryPlanned = false;
        if (_peer._gone && !_peer._goneSilently)
        {
            _outgoing.LoseInFlight();
            Break();
            return;
        }

        if (_goneSilently)
        {
            return;
        }

        if (_peer._goneSilently
            || World.Links.IsCut(Node, _peer.Node)
            || (IsOutbound && World.Links.IsBlocked(Node, _peer.Node)))
        {
            Stall();
            return;
        }

        _stalledSince = -1;
        if (World.Random.OneIn(World.Options.Network.ResetOneIn))
        {
            _outgoing.Arrive(World.Random.Next(_outgoing.InFlight + 1));
            _peer.Break();
            Break();
            return;
        }

        int inFlight = _outgoing.InFlight;
        bool isSplit = inFlight > 1 && World.Random.OneIn(World.Options.Network.SplitOneIn);
        _outgoing.Arrive(isSplit ? 1 + World.Random.Next(inFlight) : inFlight);
        _peer.PlanReadable();
        if (_outgoing.InFlight > 0)
        {
            PlanDelivery();
        }
    }

    private void Stall()
    {
        if (_peer._goneSilently && _peer.Node.IsRunning && !World.Links.IsCut(_peer.Node, Node))
        {
            // The machine has restarted and does not know this connection.
            Break();
            return;
        }

        if (_stalledSince < 0)
        {
            _stalledSince = World.Now.Ticks;
        }

        if (World.Now.Ticks - _stalledSince >= World.Options.Network.GiveUpAfter.Ticks)
        {
            Break();
            return;
        }

        _deliveryPlanned = true;
        World.Plan(TimeSpan.FromMilliseconds(200), null, _deliver);
    }

    private void CheckTurn() => Invariant.That(_reactor.IsCurrent, "a connection is touched only from its reactor");
}
