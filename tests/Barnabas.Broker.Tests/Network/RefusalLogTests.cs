using System.Net;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>A node says why it closes connections, but not for each of them.</summary>
public sealed class RefusalLogTests
{
    [Theory]
    [InlineData("max.connections=1", "max.connections (1)")]
    [InlineData("max.connections.per.ip=1", "max.connections.per.ip (1)")]
    [InlineData("max.connections.per.ip.overrides=127.0.0.1:1", "max.connections.per.ip.overrides (1)")]
    public void A_refused_connection_is_logged_with_its_limit(string setting, string limit)
    {
        using TestNode node = TestNode.Start(setting);
        using RawConnection first = node.Connect();
        first.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0);
        using RawConnection second = node.Connect();
        Assert.True(second.IsClosedByNode());

        int port = ((IPEndPoint)second.Socket.LocalEndPoint!).Port;
        Assert.Equal(
            $"Closed the connection from 127.0.0.1:{port} on listener PLAINTEXT: {limit} is reached",
            Assert.Single(node.Events.RefusedConnections));
    }

    [Fact]
    public void Invalid_requests_are_logged_with_their_reason()
    {
        using TestNode node = TestNode.Start("socket.request.max.bytes=100000");
        (byte[] Bytes, string Reason)[] cases =
        [
            (Wire.WithLength(100_001, []), "of 100001 bytes is larger than socket.request.max.bytes (100000)"),
            ([0x16, 3, 1, 2, 0], "seems to use TLS"),
            (Wire.WithLength(-1, []), "a length of -1 bytes"),
            (Wire.Frame((short)ApiKey.Vote, 0, []), "does not serve Vote version 0"),
            (Wire.Frame((short)ApiKey.Produce, 7, [1]), "is malformed or names more than 200000 partitions"),
        ];
        foreach ((byte[] bytes, string reason) in cases)
        {
            using RawConnection connection = node.Connect();
            connection.Send(bytes);
            Assert.True(connection.IsClosedByNode());
            Assert.Contains(reason, node.Events.RefusedConnections[^1], StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Each_kind_is_logged_once_in_an_interval_and_the_rest_is_counted()
    {
        List<string> lines = [];
        RefusalLog log = new(lines.Add);
        IPEndPoint remote = new(IPAddress.Loopback, 1234);
        MonotonicTime start = new(0);
        for (int i = 0; i < 1000; i++)
        {
            log.Report(Refusal.OfLength(2000 + i, 1000), "A", remote, start + TimeSpan.FromMilliseconds(i));
        }

        log.Report(Refusal.OfLimit("max.connections", 5), "A", remote, start);
        Assert.Equal(2, lines.Count);

        log.Report(Refusal.OfLength(2000, 1000), "A", remote, start + RefusalLog.Interval);
        Assert.EndsWith("(999 more like this since the last message)", lines[2], StringComparison.Ordinal);
    }
}
