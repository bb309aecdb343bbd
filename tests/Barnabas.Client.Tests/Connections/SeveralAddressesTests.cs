using System.Net;
using System.Net.Sockets;

namespace Barnabas.Client.Tests;

/// <summary>Host names with several addresses.</summary>
public sealed class SeveralAddressesTests : IDisposable
{
    private readonly List<Socket> _queued = [];

    public void Dispose() => _queued.ForEach(static socket => socket.Dispose());

    [Fact]
    public async Task A_silent_or_closed_address_does_not_hide_the_next_one()
    {
        using TcpListener silent = new(IPAddress.Parse("127.0.0.2"), 0);
        silent.Start(1);
        int port = ((IPEndPoint)silent.LocalEndpoint).Port;
        await FillAsync((IPEndPoint)silent.LocalEndpoint);
        using TcpListener open = new(IPAddress.Parse("127.0.0.4"), port);
        open.Start();
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(10));
        await using NetworkStream stream = (NetworkStream)await TcpStream.OpenAsync(
            [IPAddress.Parse("127.0.0.2"), IPAddress.Parse("127.0.0.3"), IPAddress.Parse("127.0.0.4")],
            port,
            limit.Token);
        Assert.Equal(open.LocalEndpoint, stream.Socket.RemoteEndPoint);
    }

    [Fact]
    public async Task Without_an_address_that_answers_the_error_is_that_of_the_last()
    {
        SocketException error = await Assert.ThrowsAsync<SocketException>(() => TcpStream.OpenAsync(
            [IPAddress.Parse("127.0.0.2"), IPAddress.Loopback], ClosedPort.Number, default));
        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }

    [Fact]
    public async Task The_address_of_all_interfaces_reaches_this_machine()
    {
        using TcpListener open = new(IPAddress.Loopback, 0);
        open.Start();
        await using Stream stream = await TcpStream.OpenAsync(
            new BrokerAddress("0.0.0.0", ((IPEndPoint)open.LocalEndpoint).Port), default);
        Assert.True(stream.CanWrite);
    }

    // When its queue is full, a listener that nobody serves no longer answers.
    private async Task FillAsync(IPEndPoint address)
    {
        while (true)
        {
            Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
            _queued.Add(socket);
            using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(500));
            try
            {
                await socket.ConnectAsync(address, limit.Token);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }
}
