using System.Net;
using System.Net.Sockets;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// The network by <see cref="Socket"/>, for systems other than Linux, and for comparison (see decision 0001). Its
/// reactors have no threads: a turn runs on a thread of the thread pool.
/// </summary>
public sealed class SocketNetwork : INetwork, IDisposable
{
    private readonly SocketReactor[] _reactors;
    private readonly SocketReactor _spare;
    private readonly TransportOptions _options;
    private readonly Lock _gate = new();
    private readonly List<SocketListener> _listeners = [];
    private bool _isDisposed;
    private long _connections;
    private uint _turn;

    public SocketNetwork(TransportOptions options)
    {
        _options = options;
        _spare = new SocketReactor(this, "spare-reactor", options);
        _reactors = new SocketReactor[options.Reactors];
        for (int i = 0; i < _reactors.Length; i++)
        {
            _reactors[i] = new SocketReactor(this, $"reactor-{i}", options);
        }
    }

    public IReadOnlyList<IReactor> Reactors => _reactors;

    public IReactor SpareReactor => _spare;

    public IListener Listen(IPEndPoint local, IConnectionAcceptor acceptor)
    {
        local = ListenAddress.On(local, Socket.OSSupportsIPv6);
        Socket? socket = null;
        try
        {
            socket = new Socket(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (local.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(local);
            socket.Listen(_options.Backlog);
            socket.Blocking = false;
        }
        catch (SocketException refused)
        {
            socket?.Dispose();
            throw new NetworkException($"cannot listen on {local}: {refused.Message}");
        }

        SocketListener listener = new(this, socket, acceptor, _options);
        lock (_gate)
        {
            if (_isDisposed)
            {
                listener.Dispose();
                throw new NetworkException($"cannot listen on {local}: the network is closed");
            }

            _listeners.Add(listener);
        }

        listener.Begin();
        return listener;
    }

    /// <summary>Closes all listeners and connections, and notifies their handlers.</summary>
    public void Dispose()
    {
        SocketListener[] listeners;
        lock (_gate)
        {
            _isDisposed = true;
            listeners = [.. _listeners];
            _listeners.Clear();
        }

        Array.ForEach(listeners, static listener => listener.Dispose());
        _spare.Dispose();
        Array.ForEach(_reactors, static reactor => reactor.Dispose());
    }

    internal long NextConnectionId() => Interlocked.Increment(ref _connections);

    internal SocketReactor NextReactor() => _reactors[(Interlocked.Increment(ref _turn) - 1) % _reactors.Length];
}
