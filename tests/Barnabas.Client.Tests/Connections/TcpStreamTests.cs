using System.Net;
using System.Net.Sockets;

namespace Barnabas.Client.Tests;

public sealed class TcpStreamTests
{
    [Fact]
    [Trait("Needs", "Linux")]
    public async Task A_read_is_woken_only_when_all_that_is_expected_has_come()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        BrokerAddress address = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        await using var stream = (TcpStream)await TcpStream.OpenAsync(address, CancellationToken.None);
        using Socket peer = await listener.AcceptSocketAsync();
        byte[] large = new byte[100_000];

        stream.Expect(large.Length);
        Task<int> reading = stream.ReadAsync(large).AsTask();
        await peer.SendAsync(large.AsMemory(0, 1));
        // Enough for a thread that would have been woken by the first byte.
        await Task.Delay(100);
        await peer.SendAsync(large.AsMemory(1));
        Assert.Equal(large.Length, await reading);

        stream.Expect(1);
        reading = stream.ReadAsync(large).AsTask();
        await peer.SendAsync(large.AsMemory(0, 1));
        Assert.Equal(1, await reading);
    }
}
