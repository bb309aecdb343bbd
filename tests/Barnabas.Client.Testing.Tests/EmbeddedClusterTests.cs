using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Confluent.Kafka;
using Xunit.Abstractions;

namespace Barnabas.Client.Testing.Tests;

/// <summary>The client is Confluent.Kafka, as in the tests of most users.</summary>
public sealed class EmbeddedClusterTests(ITestOutputHelper output)
{
    private EmbeddedClusterOptions Options => new()
    {
        Log = output.WriteLine,
        Properties = new Dictionary<string, string> { ["broker.session.timeout.ms"] = "2000" },
    };

    [Theory]
    [InlineData("kill")]
    [InlineData("stop")]
    [InlineData("pause")]
    [InlineData("disconnect")]
    [InlineData("cut")]
    public async Task Another_node_takes_over_and_nothing_is_lost(string fault)
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(Options);
        await cluster.CreateTopicAsync("orders");
        await ProduceAsync(cluster.BootstrapServers, "before");
        EmbeddedNode leader = await cluster.GetLeaderAsync("orders");

        await (fault switch
        {
            "kill" => leader.KillAsync(),
            "stop" => leader.StopAsync(),
            "pause" => leader.PauseAsync(),
            "disconnect" => Task.Run(leader.Disconnect),
            _ => Task.Run(() => leader.CutOffFrom(cluster.Nodes)),
        });
        EmbeddedNode successor = await cluster.GetLeaderAsync("orders");
        Assert.NotSame(leader, successor);
        Assert.NotSame(leader, await cluster.GetControllerAsync());
        Assert.Equal(fault == "cut", await AnswersAsync(leader, TimeSpan.FromSeconds(fault == "cut" ? 30 : 0.2)));
        await ProduceAsync(successor.Address, "during");

        leader.Resume();
        leader.Reconnect();
        await (leader.IsRunning ? Task.CompletedTask : leader.StartAsync());
        await cluster.WaitUntilInSyncAsync();
        await successor.KillAsync();
        await cluster.WaitUntilInSyncAsync();
        await ProduceAsync(leader.Address, "after");
        Assert.Equal(["before", "during", "after"], Consume(leader.Address, 3));
        Assert.Empty(cluster.Problems);
    }

    [Fact]
    public async Task A_kill_leaves_no_clean_shutdown_and_the_next_cluster_finds_the_records()
    {
        string directory = Directory.CreateTempSubdirectory("barnabas-kept-").FullName;
        try
        {
            await using (EmbeddedCluster first = await EmbeddedCluster.StartAsync(
                Options with { DataDirectory = directory }))
            {
                await first.CreateTopicAsync("orders");
                await ProduceAsync(first.BootstrapServers, "kept");
                await first.Nodes[0].StopAsync();
                await first.Nodes[1].PauseAsync();
                await first.Nodes[1].KillAsync();
                Assert.True(File.Exists($"{directory}/node-1/.kafka_cleanshutdown"));
                Assert.False(File.Exists($"{directory}/node-2/.kafka_cleanshutdown"));
            }

            ArgumentException fewer = await Assert.ThrowsAsync<ArgumentException>(() =>
                EmbeddedCluster.StartAsync(Options with { DataDirectory = directory, Nodes = 1 }));
            Assert.Contains("3 nodes", fewer.Message);

            await using EmbeddedCluster second =
                await EmbeddedCluster.StartAsync(Options with { DataDirectory = directory });
            Assert.Equal(["kept"], Consume(second.BootstrapServers, 1));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Fact]
    public async Task Without_a_majority_a_wait_ends_with_the_reason()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(Options with { Timeout = TimeSpan.FromSeconds(8) });
        await Task.WhenAll(cluster.Nodes[0].KillAsync(), cluster.Nodes[1].KillAsync());
        TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(() => cluster.GetControllerAsync());
        Assert.Contains("majority", late.Message);
    }

    [Theory]
    [InlineData("num.partition", "3", "Did you mean 'num.partitions'?")]
    [InlineData("num.partitions", "many", "num.partitions")]
    [InlineData("num.partitions", "3\nlisteners=PLAINTEXT://127.0.0.1:1", "num.partitions")]
    [InlineData("listeners", "PLAINTEXT://127.0.0.1:1", "listeners is set by the cluster")]
    public async Task A_wrong_property_is_named(string key, string value, string expected)
    {
        ArgumentException error = await Assert.ThrowsAsync<ArgumentException>(() => EmbeddedCluster.StartAsync(
            new EmbeddedClusterOptions { Properties = new Dictionary<string, string> { [key] = value } }));
        Assert.Contains(expected, error.Message);
    }

    [Fact]
    public async Task Fixed_ports_are_used_and_one_that_is_taken_is_named()
    {
        int[] ports = [.. Enumerable.Range(0, 20).Select(static _ => LoopbackPort.Choose()).Distinct().Take(3)];
        using (Socket other = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            other.Bind(new IPEndPoint(IPAddress.Loopback, ports[1]));
            other.Listen();
            InvalidOperationException taken = await Assert.ThrowsAsync<InvalidOperationException>(() =>
                EmbeddedCluster.StartAsync(Options with { Ports = ports }));
            Assert.Contains($"{ports[1]}", taken.Message);
        }

        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(Options with { Ports = ports });
        Assert.Equal(string.Join(',', ports.Select(static port => $"127.0.0.1:{port}")), cluster.BootstrapServers);
        Assert.True(await AnswersAsync(cluster.Nodes[1], TimeSpan.FromSeconds(30)));
        await Assert.ThrowsAsync<ArgumentException>(() => EmbeddedCluster.StartAsync(Options with { Ports = [1, 2] }));
    }

    [Fact]
    public async Task Topics_are_created_and_deleted_and_the_log_says_so()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync();
        ConcurrentQueue<string> lines = [];
        using (cluster.LogTo(lines.Enqueue))
        using (cluster.LogTo(static _ => throw new InvalidOperationException("There is no active test.")))
        {
            await cluster.CreateTopicAsync("orders", partitions: 6);
            await Assert.ThrowsAsync<KafkaException>(() => cluster.CreateTopicAsync("orders"));
            await Assert.ThrowsAsync<ArgumentException>(() => cluster.GetLeaderAsync("orders", 6));
            await cluster.DeleteTopicAsync("orders");
        }

        await cluster.CreateTopicAsync("later");
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.GetLeaderAsync("orders"));
        Assert.Contains(lines, static line => line.Contains("orders created: partitions 6, replication factor 3"));
        Assert.DoesNotContain(lines, static line => line.Contains("later"));
        Assert.Empty(cluster.Problems);
    }

    private static async Task<bool> AnswersAsync(EmbeddedNode node, TimeSpan timeout)
    {
        using CancellationTokenSource limit = new(timeout);
        using TcpClient client = new();
        try
        {
            await client.ConnectAsync(IPEndPoint.Parse(node.Address), limit.Token);
            byte[] apiVersions = [0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0];
            await client.GetStream().WriteAsync(apiVersions, limit.Token);
            return await client.GetStream().ReadAsync(new byte[1], limit.Token) == 1;
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException)
        {
            return false;
        }
    }

    private static async Task ProduceAsync(string servers, string value)
    {
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(
            new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true, MessageTimeoutMs = 60_000 })
            .SetLogHandler(static (_, _) => { }).Build();
        await producer.ProduceAsync("orders", new Message<string, string> { Value = value });
    }

    private static List<string> Consume(string servers, int count)
    {
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(
            new ConsumerConfig { BootstrapServers = servers, GroupId = "readers", EnableAutoCommit = false })
            .SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(new Confluent.Kafka.TopicPartitionOffset("orders", 0, 0));
        return [.. Enumerable.Range(0, count).Select(_ => consumer.Consume(TimeSpan.FromSeconds(60)).Message.Value)];
    }
}
