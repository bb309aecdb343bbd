using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Barnabas.Configuration;
using Microsoft.Extensions.Logging.Abstractions;

namespace Barnabas.Host.Tests;

public sealed class ServiceNotifierTests
{
    [Theory]
    [InlineData(false, "STATUS READY STOPPING")]
    [InlineData(true, "STATUS STOPPING")]
    public void Only_a_node_that_serves_is_reported_as_ready(bool neverGetsReady, string expected)
    {
        string name = $"barnabas-test-{Guid.NewGuid()}";
        using Socket systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        Assert.Equal(ExitCodes.Success, Run($"@{name}", neverGetsReady));

        List<string> received = [];
        byte[] buffer = new byte[1024];
        while (systemd.Available > 0)
        {
            received.Add(Encoding.UTF8.GetString(buffer, 0, systemd.Receive(buffer)).Split('=')[0]);
        }

        Assert.Equal(expected, string.Join(' ', received));
    }

    [Fact]
    public void A_node_runs_although_nobody_listens() =>
        Assert.Equal(ExitCodes.Success, Run($"@barnabas-test-{Guid.NewGuid()}", neverGetsReady: false));

    private static int Run(string address, bool neverGetsReady)
    {
        PropertiesFile file = PropertiesFile.Parse(
            "process.roles=broker\nnode.id=2\ncontroller.quorum.voters=1@localhost:1\ncontroller.listener.names=C");
        using MetricRegistry metrics = new();
        using StopSignals signals = new(static _ => { });
        FakeNode node = new()
        {
            NeverGetsReady = neverGetsReady,
            WhenOpened = () => signals.OnStop(PosixSignal.SIGTERM),
        };
        NodeProcess process = new(NodeConfiguration.Parse(file).Configuration!, NullLoggerFactory.Instance, metrics)
        {
            NotifySocket = address,
        };
        return process.Run(node, signals, whenReady: null);
    }
}
