using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>Connections that are not used for a while.</summary>
public sealed class IdleConnectionTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task The_system_notices_a_silent_broker_within_minutes()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        BrokerAddress address = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        await using NetworkStream stream = (NetworkStream)await TcpStream.OpenAsync(address, default);
        Assert.NotEqual(0, stream.Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(60, stream.Socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
    }

    [Fact]
    public async Task A_connection_closes_when_it_has_been_idle_but_not_while_it_waits_for_a_response()
    {
        await using FakePeer peer = new();
        ClientOptions options = peer.Options with { ConnectionIdleMax = TimeSpan.FromMilliseconds(100) };
        Task<KafkaConnection> opening = KafkaConnection.OpenAsync(peer.Address, options, default);
        await peer.AcceptAsync();
        await using KafkaConnection connection = await opening;
        Task<HeartbeatResponse> waiting = connection.SendAsync<HeartbeatResponse>(new HeartbeatRequest());
        FakePeer.Request request = await peer.ReceiveAsync();
        await Task.Delay(1500);
        Assert.True(connection.IsOpen);
        await peer.AnswerAsync(request, new HeartbeatResponse());
        await waiting;
        await Assert.ThrowsAsync<IOException>(() => peer.ReceiveAsync().WaitAsync(Patience));
        Assert.False(connection.IsOpen);
    }

    [Fact]
    public async Task The_next_request_opens_a_new_connection_without_a_pause()
    {
        await using ScriptedBroker broker = ScriptedBroker.Start();
        ClientOptions options = new()
        {
            BootstrapServers = broker.Address,
            RequestTimeout = TimeSpan.FromSeconds(1),
            ConnectionIdleMax = TimeSpan.FromMilliseconds(100),
            ReconnectBackoff = TimeSpan.FromMinutes(1),
            ReconnectBackoffMax = TimeSpan.FromMinutes(1),
        };
        await using BrokerConnections connections = new(options);
        KafkaConnection first = await GetAsync();
        Stopwatch waited = Stopwatch.StartNew();
        while (first.IsOpen && waited.Elapsed < Patience)
        {
            await Task.Delay(20);
        }

        Assert.NotSame(first, await GetAsync().WaitAsync(Patience));

        Task<KafkaConnection> GetAsync() => connections.GetAsync(
            1, ConnectionPurpose.Data, options.BootstrapServers[0], CancellationToken.None);
    }
}
