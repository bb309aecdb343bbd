using System.Net;

namespace Barnabas.Client.Testing;

/// <summary>A connection that moves no bytes while its peer is cut off. Only on the reactor.</summary>
internal sealed class NodeConnection(IConnection connection, NodeNetwork network, int peer)
    : IConnection, IConnectionHandler
{
    private IConnectionHandler? _handler;
    private bool _wantsToRead = true;
    private bool _wantsToWrite;
    private bool _isHeld;
    private bool _isClosed;

    public IReactor Reactor => network;

    public long Id => connection.Id;

    public IPEndPoint Local => connection.Local;

    public IPEndPoint Remote => connection.Remote;

    /// <summary>Returns the handler for the platform's connection; null if the acceptor refuses it.</summary>
    public IConnectionHandler? OfferTo(IConnectionAcceptor acceptor)
    {
        _handler = acceptor.Accept(this);
        return _handler is null ? null : this;
    }

    public IoResult Receive(Span<byte> destination) =>
        network.IsCut(peer) ? IoResult.WouldBlock : connection.Receive(destination);

    public IoResult Send(ReadOnlySpan<byte> source, bool more = false) =>
        network.IsCut(peer) ? IoResult.WouldBlock : connection.Send(source, more);

    public IoResult SendFile(IDiskFile file, long position, int count) =>
        network.IsCut(peer) ? IoResult.WouldBlock : connection.SendFile(NodeDisk.Unwrap(file), position, count);

    public void NotifyWhenWritable(bool on)
    {
        _wantsToWrite = on;
        connection.NotifyWhenWritable(on && !_isHeld);
    }

    public void NotifyWhenReadable(bool on)
    {
        _wantsToRead = on;
        connection.NotifyWhenReadable(on && !_isHeld);
    }

    public void Close() => connection.Close();

    public void Abort() => connection.Abort();

    public void OnReadable()
    {
        if (!TryHold())
        {
            _handler!.OnReadable();
        }
    }

    public void OnWritable()
    {
        if (!TryHold())
        {
            _handler!.OnWritable();
        }
    }

    public void OnClosed()
    {
        _isClosed = true;
        _handler!.OnClosed();
    }

    // Notifications are level-triggered: they would keep the reactor busy during a cut.
    private bool TryHold()
    {
        if (!_isHeld && network.IsCut(peer))
        {
            SetHeld(network.Holds(peer, () => SetHeld(false)));
        }

        return _isHeld;
    }

    private void SetHeld(bool isHeld)
    {
        _isHeld = isHeld;
        if (!_isClosed)
        {
            NotifyWhenReadable(_wantsToRead);
            NotifyWhenWritable(_wantsToWrite);
        }
    }
}
