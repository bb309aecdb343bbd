using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// A connection with TLS: the handler of its transport, and a connection of plain bytes for its own handler. Records
/// are encrypted and decrypted on the reactor, in its <see cref="TlsBuffers"/>.
/// </summary>
/// <remarks>
/// States: handshake → open → closing, while accepted bytes are still being sent → closed. Invariants: nothing is
/// encrypted while the wire has output, which bounds that; the transport is read only when the engine needs input.
/// </remarks>
internal sealed class TlsConnection(TlsEndpoint endpoint, IConnection transport, IConnectionAcceptor acceptor)
    : IConnection, IConnectionHandler
{
    /// <summary>More than one send leaves: a peer that provokes alerts and does not read them.</summary>
    private const int OutputBytesMax = 2 * TlsBuffers.SendBytesMax;

    private static readonly TimeSpan ClosingTimeMax = TimeSpan.FromSeconds(10);

    private TlsHandshake? _handshake;
    private IConnectionHandler? _handler;
    private ITlsEngine? _engine;
    private TlsWire? _wire;
    private TlsBuffers? _buffers;
    private ReadableItem? _readable;
    private ClosingTimer? _closing;
    private bool _isReadablePosted;
    private bool _wantsReadable = true;
    private bool _wantsWritable;
    private bool _isLowPriority;
    private bool _isClosed;

    public IReactor Reactor => transport.Reactor;

    public long Id => transport.Id;

    public IPEndPoint Local => transport.Local;

    public IPEndPoint Remote => transport.Remote;

    public TlsSession? Tls { get; private set; }

    private TlsBuffers Buffers => _buffers ??= endpoint.Provider.BuffersOf(Reactor);

    private bool IsOpen => _engine is not null && !_isClosed;

    private IoResult Nothing => _isClosed ? IoResult.Closed : IoResult.WouldBlock;

    /// <summary>False if the acceptor refuses the connection.</summary>
    /// <param name="host">Null for an accepted connection.</param>
    public bool TryBegin(string? host)
    {
        if (host is null && (_handler = acceptor.Accept(this)) is null)
        {
            return false;
        }

        if (!_isClosed)
        {
            transport.SetLowPriority(host is null);
            _handshake = new TlsHandshake(endpoint, transport, this, host);
            _handshake.Begin();
        }

        return true;
    }

    public void OnHandshakeDone(ITlsEngine engine, TlsWire wire, TlsSession session)
    {
        (_handshake, _engine, _wire, Tls) = (null, engine, wire, session);
        SetLowPriority(_isLowPriority);
        try
        {
            _handler?.OnSecured();
            _handler ??= acceptor.Accept(this);
        }
        catch
        {
            Abort();
            throw;
        }

        if (_handler is null)
        {
            Close();
        }

        NotifyWhenWritable(_wantsWritable);
        NotifyWhenReadable(_wantsReadable);
    }

    public IoResult Receive(Span<byte> destination)
    {
        if (!IsOpen || destination.IsEmpty)
        {
            return IsOpen ? IoResult.Done(0) : Nothing;
        }

        int count = Decrypt(destination);
        if (count == 0)
        {
            // About as much as fits, so that little has to be kept.
            byte[] buffer = Buffers.Received;
            IoResult received = transport.Receive(
                buffer.AsSpan(0, Math.Clamp(destination.Length, TlsBuffers.EncryptedRecordBytes, buffer.Length)));
            if (received.Status != IoStatus.Done)
            {
                _isClosed |= received.Status == IoStatus.Closed;
                return received;
            }

            _wire!.LendInput(buffer.AsMemory(0, received.Count));
            count = Decrypt(destination);
            _wire.KeepLentInput();
        }

        if (_wire!.Output.Length > 0 && !_wire.TryFlush(transport))
        {
            transport.NotifyWhenWritable(true);
        }

        if (count == ITlsEngine.Ended || _wire.Output.Length > OutputBytesMax)
        {
            return Fail();
        }

        PostIfReadable();
        return count == 0 ? IoResult.WouldBlock : IoResult.Done(count);
    }

    public IoResult Send(ReadOnlySpan<byte> source, bool more = false)
    {
        if (!TryBeginSending())
        {
            return Nothing;
        }

        int count = Math.Min(source.Length, TlsBuffers.SendBytesMax);
        return Encrypt(source[..count]) ? SendEncrypted(count, more || count < source.Length) : Fail();
    }

    public IoResult SendFile(IDiskFile file, long position, int count)
    {
        if (!TryBeginSending())
        {
            return Nothing;
        }

        byte[] plain = Buffers.Plain;
        int wanted = Math.Min(count, TlsBuffers.SendBytesMax);
        int done = 0;
        try
        {
            while (done < wanted)
            {
                int read = file.Read(plain.AsSpan(0, Math.Min(plain.Length, wanted - done)), position + done);
                if (read == 0)
                {
                    break;
                }

                if (!Encrypt(plain.AsSpan(0, read)))
                {
                    return Fail();
                }

                done += read;
            }
        }
        catch (DiskException)
        {
            // Records are numbered, so none can follow those that are dropped here.
            Abort();
            throw;
        }

        return SendEncrypted(done, more: done == wanted && done < count);
    }

    public void NotifyWhenWritable(bool on)
    {
        _wantsWritable = on;
        if (IsOpen)
        {
            transport.NotifyWhenWritable(on || _wire!.Output.Length > 0);
        }
    }

    public void NotifyWhenReadable(bool on)
    {
        _wantsReadable = on;
        if (IsOpen)
        {
            transport.NotifyWhenReadable(on);
            PostIfReadable();
        }
    }

    /// <summary>The handshake of an accepted connection has low priority in any case.</summary>
    public void SetLowPriority(bool on)
    {
        _isLowPriority = on;
        if (IsOpen)
        {
            transport.SetLowPriority(on);
        }
    }

    void IConnection.Abort()
    {
        if (!_isClosed)
        {
            _isClosed = true;
            _handshake?.End();
            transport.Abort();
        }
    }

    public void Close()
    {
        if (_isClosed)
        {
            return;
        }

        _isClosed = true;
        _handshake?.End();
        _engine?.Shutdown();
        if (_wire is null || _wire.TryFlush(transport))
        {
            transport.Close();
            return;
        }

        transport.NotifyWhenReadable(false);
        transport.NotifyWhenWritable(true);
        Reactor.Arm(_closing = new ClosingTimer(transport), ClosingTimeMax);
    }

    public void OnReadable()
    {
        if (_handshake is not null)
        {
            _handshake.OnReadable();
        }
        else if (IsOpen && _wantsReadable)
        {
            _handler!.OnReadable();
            PostIfReadable();
        }
    }

    public void OnWritable()
    {
        if (_handshake is not null)
        {
            _handshake.OnWritable();
        }
        else if (_wire is not null && _wire.TryFlush(transport))
        {
            if (_isClosed)
            {
                transport.Close();
            }
            else if (_wantsWritable)
            {
                _handler!.OnWritable();
            }
            else
            {
                transport.NotifyWhenWritable(false);
            }
        }
    }

    public void OnClosed()
    {
        _isClosed = true;
        if (_closing is not null)
        {
            Reactor.Disarm(_closing);
        }

        _handshake?.OnClosed();
        _engine?.Dispose();
        _wire?.Clear();
        if (_handler is not null)
        {
            _handler.OnClosed();
        }
        else if (_handshake?.Failure is { } failure)
        {
            acceptor.ConnectFailed(new ConnectFailure(IsRefused: false, $"TLS has failed: {failure}")
            {
                IsClosedByPeer = failure.Kind == TlsFailureKind.Closed,
            });
        }
    }

    public bool TryLeave() =>
        IsOpen && !_isReadablePosted && !_engine!.MayRead && _wire!.Output.Length == 0 && _handler!.TryLeave();

    public void OnMoved()
    {
        _buffers = null;
        _handler!.OnMoved();
    }

    /// <summary>The end of the stream is returned only after the bytes before it.</summary>
    private int Decrypt(Span<byte> destination)
    {
        int total = 0;
        while (total < destination.Length && _engine!.MayRead)
        {
            int count = _engine.Read(destination[total..]);
            if (count <= 0)
            {
                return total > 0 ? total : count;
            }

            total += count;
        }

        return total;
    }

    private bool TryBeginSending()
    {
        if (!IsOpen || !_wire!.TryFlush(transport))
        {
            return false;
        }

        Buffers.ToSend.ResetWrittenCount();
        return true;
    }

    private bool Encrypt(ReadOnlySpan<byte> plain)
    {
        _wire!.LentOutput = Buffers.ToSend;
        bool isDone = plain.IsEmpty || _engine!.TryWrite(plain);
        _wire.LentOutput = null;
        return isDone;
    }

    private IoResult SendEncrypted(int plainCount, bool more)
    {
        ReadOnlySpan<byte> encrypted = Buffers.ToSend.WrittenSpan;
        IoResult sent = transport.Send(encrypted, more);
        if (sent.Status == IoStatus.Closed)
        {
            _isClosed = true;
            return sent;
        }

        if (sent.Count < encrypted.Length)
        {
            _wire!.Output.Add(encrypted[sent.Count..]);
            transport.NotifyWhenWritable(true);
        }

        return IoResult.Done(plainCount);
    }

    /// <summary>The transport does not report what has left the socket already.</summary>
    private void PostIfReadable()
    {
        if (IsOpen && _wantsReadable && !_isReadablePosted && _engine!.MayRead)
        {
            _isReadablePosted = true;
            _readable ??= new ReadableItem(this);
            if (_isLowPriority)
            {
                Reactor.PostLowPriority(_readable);
            }
            else
            {
                Reactor.Post(_readable);
            }
        }
    }

    private IoResult Fail()
    {
        if (_engine!.Failure is { } failure)
        {
            endpoint.Options.Failed?.Invoke(Remote, failure);
        }

        Close();
        return IoResult.Closed;
    }

    private void Abort()
    {
        _isClosed = true;
        transport.Close();
    }

    private sealed class ReadableItem(TlsConnection connection) : WorkItem
    {
        public override void Run()
        {
            connection._isReadablePosted = false;
            try
            {
                connection.OnReadable();
            }
            catch
            {
                // As a reactor does when the handler of an event throws.
                connection.Abort();
                throw;
            }
        }
    }

    private sealed class ClosingTimer(IConnection transport) : TimerItem
    {
        public override void Fire() => transport.Close();
    }
}
