using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Barnabas.Platform;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>Apache Kafka 4.4 as a single node, configured like a <see cref="TestNode"/>.</summary>
internal sealed class KafkaProcess : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-pair").FullName;
    private readonly int _port;
    private readonly Process _process;
    private readonly Task _ended;

    /// <param name="port">That of the broker. The controller gets the next one.</param>
    /// <param name="properties">Lines behind the usual ones.</param>
    public KafkaProcess(int port, string properties)
    {
        _port = port;
        _process = ApacheKafka.Start("4.4.0", "kafka.Kafka", Format(properties));
        _ended = Task.WhenAll(
            _process.StandardOutput.BaseStream.CopyToAsync(Stream.Null),
            _process.StandardError.BaseStream.CopyToAsync(Stream.Null));
    }

    public string Data => Path.Combine(_folder, "data");

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    public void AwaitReady()
    {
        var clock = Stopwatch.StartNew();
        while (!IsServing(_port))
        {
            Assert.False(_ended.IsCompleted, "Apache Kafka ended by itself.");
            Assert.True(clock.Elapsed < Patience, "Apache Kafka did not get ready in time.");
            Thread.Sleep(200);
        }
    }

    private static bool IsServing(int port)
    {
        try
        {
            using RawConnection connection = RawConnection.To(port);
            return connection.Ask<MetadataResponse>(new MetadataRequest { Topics = [] }, 9).Brokers.Count == 1;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private string Format(string properties)
    {
        using PlatformSeams platform = PlatformSeams.Create(new TransportOptions { OnFault = static (_, _) => { } });
        new StorageFormatter(platform.Seams.Disk, platform.Seams.Entropy, platform.Seams.Time).Format(new FormatOptions
        {
            ClusterId = TestNode.ClusterId,
            NodeId = 1,
            Directories = [Data],
            MetadataDirectory = Data,
            IsController = true,
            HasStaticVoters = true,
        });
        string path = Path.Combine(_folder, "server.properties");
        string controller = (_port + 1).ToString(CultureInfo.InvariantCulture);
        File.WriteAllText(
            path,
            $"""
            process.roles=broker,controller
            node.id=1
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:{_port},CONTROLLER://127.0.0.1:{controller}
            controller.quorum.voters=1@127.0.0.1:{controller}
            log.dirs={Data}
            metadata.log.dir={Data}
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=3
            transaction.state.log.replication.factor=1
            transaction.state.log.num.partitions=3
            group.initial.rebalance.delay.ms=0
            auto.create.topics.enable=false
            {properties}

            """);
        return path;
    }
}
