using System.Net;
using System.Net.Sockets;
using Barnabas.Kernel;

namespace Barnabas.Client.Testing.Tests;

/// <summary>A broker in the test's own process, used as the README says.</summary>
public sealed class EmbeddedBrokerTests
{
    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Zstd)]
    public async Task What_is_written_can_be_read_by_a_group(CompressionType codec)
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<string, string> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers, Compression = codec });
        RecordMetadata written = await producer.ProduceAsync("greetings", "world", "hello");
        Assert.Equal(0, written.Offset.Value);
        Assert.Equal("hello", await ReadOneAsync(kafka, "greetings"));
        Assert.Empty(kafka.Problems);
    }

    [Fact]
    public async Task A_producer_goes_on_after_a_restart_and_nothing_is_lost()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<string, string> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers });
        await producer.ProduceAsync("orders", "1", "before");
        string address = kafka.BootstrapServers;
        await kafka.StopAsync();
        Task<RecordMetadata> meanwhile = producer.ProduceAsync("orders", "1", "while it was away");
        await Task.Delay(300);
        Assert.False(meanwhile.IsCompleted);
        await kafka.StartAgainAsync();
        Assert.Equal(address, kafka.BootstrapServers);
        Assert.Equal(1, (await meanwhile).Offset.Value);
        Assert.Equal("before", await ReadOneAsync(kafka, "orders"));
    }

    [Fact]
    public async Task Brokers_stand_beside_each_other_and_take_properties()
    {
        EmbeddedBroker[] brokers = await Task.WhenAll(
            EmbeddedBroker.StartAsync(new Dictionary<string, string> { ["num.partitions"] = "6" }),
            EmbeddedBroker.StartAsync());
        await using EmbeddedBroker first = brokers[0];
        await using EmbeddedBroker second = brokers[1];
        foreach ((EmbeddedBroker broker, int partitions) in brokers.Zip([6, 1]))
        {
            await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.BootstrapServers });
            (await admin.CreateTopicsAsync([new NewTopic("t")]))[0].ThrowIfFailed();
            Assert.Equal(partitions, (await admin.DescribeTopicsAsync(["t"]))[0].Partitions.Count);
        }

        ArgumentException wrong = await Assert.ThrowsAsync<ArgumentException>(() =>
            EmbeddedBroker.StartAsync(new Dictionary<string, string> { ["num.partitions"] = "many" }));
        Assert.Contains("num.partitions", wrong.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_comes_back_at_its_port_once_that_is_free()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        IPEndPoint address = IPEndPoint.Parse(kafka.BootstrapServers);
        // From here on the system gives ports to whoever asks for any.
        Assert.InRange(address.Port, 1, 32_767);
        await kafka.StopAsync();
        using (Socket other = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            other.Bind(address);
            other.Listen();
            await Assert.ThrowsAsync<InvalidOperationException>(kafka.StartAgainAsync);
        }

        await kafka.StartAgainAsync();
        Assert.Equal($"{address}", kafka.BootstrapServers);
    }

    [Fact]
    [Trait("Needs", "Linux")]
    public async Task A_broker_that_fails_later_says_why()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync(
            new Dictionary<string, string> { ["log.segment.bytes"] = "1048576" });
        await using KafkaProducer<string, byte[]> producer = new(new ProducerOptions
        {
            BootstrapServers = kafka.BootstrapServers,
            DeliveryTimeout = TimeSpan.FromSeconds(5),
            RequestTimeout = TimeSpan.FromSeconds(2),
        });
        string topic = $"doomed-{Guid.NewGuid():N}";
        await producer.ProduceAsync(topic, "1", new byte[600_000]);
        string folder = Assert.Single(
            Directory.GetDirectories(Path.GetTempPath(), "barnabas-embedded-*"),
            folder => Directory.Exists(Path.Combine(folder, $"{topic}-0")));
        Directory.Delete(folder, recursive: true);
        // The next segment has no place to be.
        await Assert.ThrowsAnyAsync<KafkaException>(async () =>
            await producer.ProduceAsync(topic, "2", new byte[600_000]));
        Assert.Contains(kafka.Problems, static problem => problem.Contains("The log directory of the metadata"));
    }

    [Fact]
    public async Task One_can_follow_another()
    {
        await (await EmbeddedBroker.StartAsync()).DisposeAsync();
        await (await EmbeddedBroker.StartAsync()).DisposeAsync();
    }

    private static async Task<string?> ReadOneAsync(EmbeddedBroker kafka, string topic)
    {
        await using KafkaConsumer<string, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = $"{topic}-readers",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Subscribe(topic);
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(20));
        await foreach (ConsumeResult<string, string> record in consumer.ConsumeAsync(limit.Token))
        {
            return record.Value;
        }

        return null;
    }
}
