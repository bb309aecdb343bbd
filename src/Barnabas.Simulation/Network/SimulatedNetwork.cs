using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>
/// Streams between the nodes of a simulated world, at their addresses; 127.0.0.1 is the node itself.
/// </summary>
/// <remarks>
/// <para>
/// Fault model. As with TCP, bytes arrive in order and without loss as long as the connection exists; nothing else is
/// guaranteed. They arrive after a random delay, in pieces that are unrelated to the writes. The number of bytes in
/// flight is bounded, so a sender gets "would block", and a call may accept any prefix of what it was given. A link
/// that was cut holds bytes back until it is healed; after <see cref="SimulatedNetworkOptions.GiveUpAfter"/> the
/// sender's side breaks. A connection may be reset at any delivery, losing the bytes in flight from a random position
/// on. Closing with unread bytes resets the peer. A process that was killed resets its peers; a machine that lost power
/// does not, and its peers notice when they send: by a reset after the machine has restarted, or by a timeout.
/// Connecting to a port where nobody listens is refused; to a machine that is cut off or down, it fails after the same
/// limit.
/// </para>
/// <para>
/// Not modelled: corruption in transit (covered by the checksums of TCP and Kafka), half-closed connections.
/// </para>
/// </remarks>
public sealed class SimulatedNetwork : INetwork
{
    private const int FirstFreePort = 20_000;

    private readonly SimulatedLife _life;
    private readonly SimulatedTime _time;
    private readonly SimulatedReactor[] _reactors;

    internal SimulatedNetwork(SimulatedLife life, SimulatedTime time, int reactors)
    {
        _life = life;
        _time = time;
        _reactors = new SimulatedReactor[reactors];
        for (int i = 0; i < reactors; i++)
        {
            _reactors[i] = AddReactor($"reactor-{i}");
        }
    }

    public IReadOnlyList<IReactor> Reactors => _reactors;

    public IReactor SpareReactor => field ??= AddReactor("spare-reactor");

    public IListener Listen(IPEndPoint local, IConnectionAcceptor acceptor)
    {
        SimulatedNode node = _life.Node;
        Invariant.That(_life.IsAlive);
        int port = local.Port == 0 ? FreePort(node) : local.Port;
        bool isLocal = local.Address.Equals(IPAddress.Any) || local.Address.Equals(IPAddress.IPv6Any)
            || IPAddress.IsLoopback(local.Address) || local.Address.Equals(node.Address);
        if (!isLocal)
        {
            throw new NetworkException($"{local} is not an address of this machine");
        }

        SimulatedListener listener = new(_life, new IPEndPoint(local.Address, port), _reactors, acceptor);
        if (!node.Listeners.TryAdd(port, listener))
        {
            throw new NetworkException($"{local} is in use");
        }

        return listener;
    }

    private SimulatedReactor AddReactor(string name)
    {
        SimulatedReactor reactor = new(_life, _time, name);
        _life.Mailboxes.Add(reactor);
        return reactor;
    }

    private static int FreePort(SimulatedNode node)
    {
        int port = FirstFreePort;
        while (node.Listeners.ContainsKey(port))
        {
            port++;
        }

        return port;
    }
}
