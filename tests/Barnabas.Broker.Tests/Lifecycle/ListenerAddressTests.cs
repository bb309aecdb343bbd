using System.Net;
using System.Net.Sockets;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>
/// Which addresses of the machine a listener takes connections on. <c>tests/Listeners</c> has the listeners on all
/// interfaces, which need a network namespace.
/// </summary>
public sealed class ListenerAddressTests
{
    [Fact]
    public void A_listener_takes_an_address_of_IPv6()
    {
        if (Socket.OSSupportsIPv6)
        {
            using TestNode node = TestNode.Start("listeners=PLAINTEXT://[::1]:0,CONTROLLER://127.0.0.1:0");
            AssertServed(node.Port, IPAddress.IPv6Loopback);
            Assert.Throws<SocketException>(() => RawConnection.To(node.Port));
        }
    }

    private static void AssertServed(int port, IPAddress address)
    {
        using RawConnection connection = RawConnection.To(port, address: address);
        Assert.Equal(0, connection.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0).ErrorCode);
    }
}
