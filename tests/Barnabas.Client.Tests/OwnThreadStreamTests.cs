using System.Net;
using System.Net.Sockets;
using System.Reflection;

namespace Barnabas.Client.Tests;

public sealed class OwnThreadStreamTests
{
    [Fact]
    public async Task A_read_during_the_disposal_fails_without_ending_the_process()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        BrokerAddress address = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        var inner = (TcpStream)await TcpStream.OpenAsync(address, CancellationToken.None);
        await using OwnThreadStream stream = new(inner);
        // What a read sees if Dispose runs between its two checks.
        typeof(NetworkStream).GetProperty("Readable", BindingFlags.Instance | BindingFlags.NonPublic)!
            .SetValue(inner, false);

        await Assert.ThrowsAsync<IOException>(() => stream.ReadAsync(new byte[1]).AsTask());
    }
}
