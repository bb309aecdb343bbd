using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>Wraps connections in <see cref="TlsConnection"/>, and limits their unfinished handshakes.</summary>
/// <param name="handshakeMailbox">Where the computations of handshakes run, instead of on the reactors.</param>
internal sealed class TlsEndpoint(
    TlsProvider provider, TlsEndpointOptions options, ITlsContext context, IMailbox handshakeMailbox) : ITlsEndpoint
{
    private readonly Lock _lock = new();
    private readonly LinkedList<TlsHandshake> _unfinished = [];
    private volatile ITlsContext _context = context;

    public TlsProvider Provider => provider;

    public TlsEndpointOptions Options => options;

    public ITlsContext Context => _context;

    public IMailbox HandshakeMailbox => handshakeMailbox;

    public IConnectionAcceptor Secure(IConnectionAcceptor acceptor) => new Acceptor(this, acceptor, null);

    public IConnectionAcceptor Secure(string host, IConnectionAcceptor acceptor) => new Acceptor(this, acceptor, host);

    public void Update(TlsParameters parameters) => _context = provider.Prepare(parameters);

    /// <summary>
    /// At the limit the oldest handshake is ended and not the new one: otherwise stalled ones would shut out everybody.
    /// </summary>
    public LinkedListNode<TlsHandshake> Enter(TlsHandshake handshake)
    {
        lock (_lock)
        {
            if (_unfinished.Count >= options.HandshakesMax)
            {
                _unfinished.First!.Value.Evict();
                _unfinished.RemoveFirst();
            }

            return _unfinished.AddLast(handshake);
        }
    }

    public void Leave(LinkedListNode<TlsHandshake> place)
    {
        lock (_lock)
        {
            place.List?.Remove(place);
        }
    }

    private sealed class Acceptor(TlsEndpoint endpoint, IConnectionAcceptor inner, string? host) : IConnectionAcceptor
    {
        public IConnectionHandler? Accept(IConnection connection)
        {
            TlsConnection secured = new(endpoint, connection, inner);
            return secured.TryBegin(host) ? secured : null;
        }

        public void ConnectFailed(ConnectFailure failure) => inner.ConnectFailed(failure);
    }
}
