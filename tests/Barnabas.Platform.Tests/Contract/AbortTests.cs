using System.Net;
using System.Net.Sockets;

namespace Barnabas.Platform.Tests;

public sealed class AbortTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_aborted_connection_is_reset_instead_of_delivering_the_rest(bool isPortable)
    {
        using RealStage stage = new(isPortable ? PlatformSeams.CreatePortable : PlatformSeams.Create);
        using Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        TestPeer? sender = null;
        stage.Seams.Network.Reactors[0].Connect((IPEndPoint)listener.LocalEndPoint!, new TestAcceptor(begin: peer =>
        {
            peer.Send(new byte[32 << 20]);
            sender = peer;
        }));
        using NetworkStream receiver = new(listener.Accept(), ownsSocket: true);
        stage.Until(() => sender is not null);

        sender!.Connection.Reactor.Post(new TestItem(sender.Connection.Abort));
        stage.Until(() => sender.Closings == 1);

        Assert.Throws<IOException>(() => receiver.CopyTo(Stream.Null));
        Assert.Empty(stage.Faults);
    }
}
