using System.Net;
using Barnabas.Platform;

namespace Barnabas.Tests;

/// <summary>One simulated ZooKeeper server on a real loopback port, for tests of nodes with real threads.</summary>
internal sealed class LoopbackEnsemble : IDisposable
{
    private readonly PlatformSeams _platform;
    private readonly EnsembleServer _server;
    private Exception? _fault;

    public LoopbackEnsemble()
    {
        _platform = PlatformSeams.Create(new TransportOptions { Reactors = 1, OnFault = (_, fault) => _fault = fault });
        _server = new EnsembleServer(Store, _platform.Seams, new IPEndPoint(IPAddress.Loopback, 0));
    }

    public EnsembleStore Store { get; } = new();

    /// <summary>The value of <c>zookeeper.connect</c>.</summary>
    public string Connect => $"127.0.0.1:{_server.Port}";

    /// <summary>Without a quorum the server closes all connections, and no session expires.</summary>
    public void SetQuorum(bool hasQuorum) => _server.Locked(() =>
    {
        _server.IsServing = hasQuorum;
        Store.TouchAll();
        _server.DropConnections();
    });

    public void Dispose()
    {
        _server.Dispose();
        _platform.Dispose();
        Assert.Null(_fault);
    }
}
