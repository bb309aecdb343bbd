using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Platform.Tests;

public sealed class ClosedNetworkTests
{
    /// <summary>Mailboxes end after the network, so a node that is killed as it starts may try to listen.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_listener_outlives_its_network(bool isPortable)
    {
        TransportOptions options = new() { Reactors = 1, OnFault = static (_, fault) => Assert.Fail(fault.ToString()) };
        PlatformSeams closed = isPortable ? PlatformSeams.CreatePortable(options) : PlatformSeams.Create(options);
        IPEndPoint address = closed.Seams.Network.Listen(new(IPAddress.Loopback, 0), new TestAcceptor()).Local;
        closed.Dispose();

        Assert.Throws<NetworkException>(() => closed.Seams.Network.Listen(address, new TestAcceptor()));

        using PlatformSeams next = PlatformSeams.Create(options);
        Assert.Equal(address, next.Seams.Network.Listen(address, new TestAcceptor()).Local);
    }
}
