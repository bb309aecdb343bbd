using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// The network on Linux: reactors with a thread and an epoll instance each. Events are delivered to handlers without
/// tasks, thread pool or allocations.
/// </summary>
public sealed class EpollNetwork : INetwork, IDisposable
{
    private readonly EpollReactor[] _reactors;
    private readonly TransportOptions _options;
    private readonly Lock _gate = new();
    private EpollNetwork? _spare;
    private bool _isDisposed;
    private long _connections;
    private uint _dealt;

    public EpollNetwork(TransportOptions options)
    {
        _options = options;
        Balance = new ReactorBalance(options.Reactors);
        _reactors = new EpollReactor[options.Reactors];
        for (int i = 0; i < _reactors.Length; i++)
        {
            _reactors[i] = new EpollReactor(this, i, options);
        }

        Watchdog = new ReactorWatchdog(_reactors.Select(static reactor => reactor.Threads));
        Array.ForEach(_reactors, static reactor => reactor.Threads.Start());
    }

    public IReadOnlyList<IReactor> Reactors => _reactors;

    public IReactor SpareReactor
    {
        get
        {
            lock (_gate)
            {
                try
                {
                    return (_isDisposed ? this : _spare ??= new(_options with { Reactors = 1, Turns = new() }))[0];
                }
                catch (Exception failure)
                    when (failure is NetworkException or OutOfMemoryException or ThreadStartException)
                {
                    // The process is out of file descriptors or threads.
                    return this[0];
                }
            }
        }
    }

    /// <summary>The load of all reactors. Used under its lock, by each reactor at most once a second.</summary>
    internal ReactorBalance Balance { get; }

    internal ReactorWatchdog Watchdog { get; }

    public IListener Listen(IPEndPoint local, IConnectionAcceptor acceptor)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                // No reactor would ever close it.
                throw new NetworkException($"cannot listen on {local}: the network is closed");
            }

            EpollListener listener = new(_reactors[0], SocketCalls.Listen(local, _options), acceptor);
            listener.Open();
            return listener;
        }
    }

    /// <summary>
    /// Closes all listeners and connections, notifies their handlers, and ends the threads. Waits for them.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        _spare?.Dispose();
        foreach (EpollReactor reactor in _reactors)
        {
            reactor.Dispose();
        }

        Watchdog.Dispose();
    }

    internal long NextConnectionId() => Interlocked.Increment(ref _connections);

    internal EpollReactor this[int index] => _reactors[index];

    /// <summary>The reactor whose thread is calling; null on other threads.</summary>
    internal EpollReactor? FindCurrent()
    {
        foreach (EpollReactor reactor in _reactors)
        {
            if (reactor.IsCurrent)
            {
                return reactor;
            }
        }

        return null;
    }

    /// <summary>
    /// The reactor for the next accepted connection. Only from the first reactor, which has the listeners.
    /// </summary>
    internal EpollReactor Deal()
    {
        Span<int> counts = stackalloc int[_reactors.Length];
        for (int i = 0; i < counts.Length; i++)
        {
            counts[i] = _reactors[i].Accepted;
        }

        EpollReactor chosen = _reactors[ReactorBalance.Deal(counts, _dealt++)];
        chosen.CountAccepted(1);
        return chosen;
    }
}
