using System.Net;

namespace Barnabas.Client.Testing;

/// <summary>
/// The network of one run of a node, with one reactor. A cut is silence in both directions, as with a pulled cable;
/// a refused connection would tell the other nodes that the process is gone.
/// </summary>
/// <remarks>
/// A cut between two nodes is applied by the one that has connected, because only that one knows both.
/// </remarks>
internal sealed class NodeNetwork(INetwork network, NetworkCuts cuts, int self) : INetwork, IReactor
{
    private readonly IReactor _reactor = network.Reactors.Single();
    private volatile bool _isKilled;

    public IReadOnlyList<IReactor> Reactors => field ??= [this];

    public string Name => _reactor.Name;

    public bool IsCurrent => _reactor.IsCurrent;

    public MonotonicTime Now => _reactor.Now;

    /// <summary>Nothing is sent or received any more, whatever the node's threads still do.</summary>
    public void Kill() => _isKilled = true;

    public bool IsCut(int peer) => _isKilled || cuts.IsCut(self, peer);

    /// <summary>If the peer is cut off, returns true and runs the retry on the reactor after a repair.</summary>
    public bool Holds(int peer, Action retry) => _isKilled || cuts.Holds(self, peer, () =>
    {
        if (!_isKilled)
        {
            Post(new ActionItem(retry));
        }
    });

    public IListener Listen(IPEndPoint local, IConnectionAcceptor acceptor) =>
        network.Listen(local, new Acceptor(this, NetworkCuts.Anybody, acceptor));

    public void Connect(IPEndPoint remote, IConnectionAcceptor acceptor)
    {
        int peer = cuts.NodeAt(remote.Port);
        if (!Holds(peer, () => Connect(remote, acceptor)))
        {
            _reactor.Connect(remote, new Acceptor(this, peer, acceptor));
        }
    }

    public void Post(WorkItem item) => _reactor.Post(item);

    public void Arm(TimerItem timer, TimeSpan delay) => _reactor.Arm(timer, delay);

    public void Disarm(TimerItem timer) => _reactor.Disarm(timer);

    public bool TryEnter() => _reactor.TryEnter();

    public void Leave() => _reactor.Leave();

    private sealed class Acceptor(NodeNetwork network, int peer, IConnectionAcceptor acceptor) : IConnectionAcceptor
    {
        public IConnectionHandler? Accept(IConnection connection) =>
            new NodeConnection(connection, network, peer).OfferTo(acceptor);

        public void ConnectFailed(ConnectFailure failure) => acceptor.ConnectFailed(failure);
    }
}
