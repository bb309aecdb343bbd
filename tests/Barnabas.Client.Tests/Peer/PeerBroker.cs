using System.Diagnostics;

namespace Barnabas.Client.Tests;

/// <summary>
/// One node on loopback, started once for all tests that want it. <see cref="PeerVersion"/> says which.
/// </summary>
public class PeerBroker : IAsyncLifetime
{
    private const string ClusterId = "MkU3OEVBNTcwNTJENDM2Qg";
    private readonly string _directory = Directory.CreateTempSubdirectory("barnabas-peer-").FullName;
    private Process? _process;
    private AgedBroker? _aged;

    public string Address { get; private set; } = "";

    /// <summary>The controller of the same node.</summary>
    public string ControllerAddress { get; private set; } = "";

    /// <summary>
    /// Another door: the broker listens at the second port, and sends its clients to the first, where a
    /// <see cref="CuttingProxy"/> may stand in between.
    /// </summary>
    internal (int Advertised, int Listening) ProxiedPorts { get; private set; }

    /// <summary>What runs there.</summary>
    public virtual string Version => PeerVersion.Current;

    /// <summary>More lines of its <c>server.properties</c>.</summary>
    protected virtual string MoreProperties => "";

    public async Task InitializeAsync()
    {
        if (Version != "barnabas" && SharedFolder.Launcher is null)
        {
            return;
        }

        int port = TestPorts.Take();
        int controller = TestPorts.Take();
        ProxiedPorts = (TestPorts.Take(), TestPorts.Take());
        Address = $"127.0.0.1:{port}";
        ControllerAddress = $"127.0.0.1:{controller}";
        int listening = port;
        if (Version == "2.1")
        {
            listening = TestPorts.Take();
            _aged = AgedBroker.Start(port, listening);
        }

        string properties = Path.Combine(_directory, "server.properties");
        await File.WriteAllTextAsync(properties, $"""
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:{controller}
            listeners=PLAINTEXT://127.0.0.1:{listening},CONTROLLER://127.0.0.1:{controller},\
              PROXIED://127.0.0.1:{ProxiedPorts.Listening}
            advertised.listeners=PLAINTEXT://127.0.0.1:{port},PROXIED://127.0.0.1:{ProxiedPorts.Advertised}
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PROXIED:PLAINTEXT,CONTROLLER:PLAINTEXT
            controller.listener.names=CONTROLLER
            log.dirs={Path.Combine(_directory, "data").Replace('\\', '/')}
            num.partitions=3
            offsets.topic.num.partitions=4
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=4
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            share.coordinator.state.topic.num.partitions=4
            group.share.min.record.lock.duration.ms=1000
            group.share.min.heartbeat.interval.ms=500
            group.share.heartbeat.interval.ms=500
            group.initial.rebalance.delay.ms=0
            log.retention.ms=-1
            {MoreProperties}
            """);
        if (Version == "barnabas")
        {
            await Process.Start(OwnNode("storage", "format", "-t", ClusterId, "-c", properties))!.WaitForExitAsync();
        }
        else
        {
            SharedFolder.Run(Release, "kafka.tools.StorageTool", "format", "-t", ClusterId, "-c", properties);
        }

        await StartAsync();
    }

    /// <summary>Kills it, and starts it again with what it has on disk.</summary>
    public async Task RestartAsync()
    {
        _process!.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        await StartAsync();
    }

    public async Task DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process?.Dispose();
        if (_aged is not null)
        {
            await _aged.DisposeAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }

    private string Release => Version == "2.1" ? "3.9.2" : Version;

    private async Task StartAsync()
    {
        string properties = Path.Combine(_directory, "server.properties");
        _process = Version == "barnabas"
            ? Process.Start(OwnNode("server-start", properties))!
            : SharedFolder.Start(Release, "-Xmx512m", "kafka.Kafka", properties);
        await UntilReadyAsync();
    }

    /// <summary>The binary of this checkout as the build leaves it, beside the output of these tests.</summary>
    internal static ProcessStartInfo OwnNode(params ReadOnlySpan<string> arguments)
    {
        string tests = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);
        string output = Path.GetFileName(tests);
        string configuration = Path.GetFileName(Path.GetDirectoryName(tests)!);
        string binary = Path.GetFullPath(Path.Combine(
            AppContext.BaseDirectory, "../../../../../src/Barnabas.Cli/bin", configuration, output, "barnabas.dll"));
        ProcessStartInfo start = OperatingSystem.IsWindows()
            ? new(Path.ChangeExtension(binary, ".exe"))
            : new("dotnet", [binary]);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        foreach (string argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        return start;
    }

    private async Task UntilReadyAsync()
    {
        await using KafkaAdmin admin = new(new AdminOptions
        {
            BootstrapServers = [BrokerAddress.Parse(Address)],
            // It may have to share the machine with other tests.
            CallTimeout = TimeSpan.FromMinutes(3),
        });
        await ServerProcess.WaitUntilReadyAsync(_process!, admin.DescribeClusterAsync());
    }
}
