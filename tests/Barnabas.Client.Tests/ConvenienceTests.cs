using System.Buffers;
using System.Text;
using System.Text.Json;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>What a user of Confluent.Kafka types first.</summary>
public sealed class ConvenienceTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    [Fact]
    public void Json_needs_no_context()
    {
        Assert.Equal("""{"Name":"tea","Count":2}""", RoundTrip(Serdes.Json<Item>()));
        Assert.Equal(
            """{"name":"tea","count":2}""",
            RoundTrip(Serdes.Json<Item>(new JsonSerializerOptions(JsonSerializerDefaults.Web))));

        static string RoundTrip(ISerde<Item> serde)
        {
            ArrayBufferWriter<byte> bytes = new();
            serde.Serialize(new Item("tea", 2), bytes, default);
            Assert.Equal(new Item("tea", 2), serde.Deserialize(bytes.WrittenSpan, default));
            return Encoding.UTF8.GetString(bytes.WrittenSpan);
        }
    }

    [Fact]
    public async Task Creating_topics_throws_on_request_and_names_those_that_failed()
    {
        await using EmbeddedBroker broker = await EmbeddedBroker.StartAsync();
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.BootstrapServers });
        await admin.CreateTopicsAsync([new NewTopic("a"), new NewTopic("b")]).ThrowIfFailedAsync();
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() =>
            admin.CreateTopicsAsync([new NewTopic("a"), new NewTopic("b"), new NewTopic("c")]).ThrowIfFailedAsync());
        Assert.Equal(ErrorCode.TopicAlreadyExists, error.ErrorCode);
        Assert.Matches("^a: [^;]+; b: [^;]+$", error.Message);
        await Assert.ThrowsAsync<KafkaException>(() => admin.CreatePartitionsAsync("absent", 2).ThrowIfFailedAsync());
    }

    [Fact]
    public async Task Unsubscribing_leaves_the_group()
    {
        await using EmbeddedBroker broker = await EmbeddedBroker.StartAsync();
        await ProduceAsync(broker, 1);
        await using KafkaConsumer<Null, int> consumer = new(Options(broker));
        using CancellationTokenSource limit = new(Limit);
        consumer.Subscribe("t");
        Assert.Single(await consumer.PollAsync(Limit));
        consumer.Unsubscribe();
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.BootstrapServers });
        while ((await admin.DescribeGroupAsync("g", limit.Token)).Members.Count > 0)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(50), limit.Token);
        }

        Assert.Empty(consumer.Assignment);
    }

    /// <summary>The end comes after the last record is processed, and again after new ones.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_end_of_a_partition_is_told_once_after_its_records(bool isParallel)
    {
        await using EmbeddedBroker broker = await EmbeddedBroker.StartAsync();
        await ProduceAsync(broker, 2);
        List<string> seen = [];
        using CancellationTokenSource stop = new(Limit);
        Task more = Task.CompletedTask;
        await using KafkaConsumer<Null, int> consumer = new(Options(broker) with
        {
            EndReached = end =>
            {
                seen.Add($"end {end.Offset.Value}");
                more = end.Offset.Value == 2 ? ProduceAsync(broker, 1) : Task.WhenAll(more, stop.CancelAsync());
            },
        });
        consumer.Subscribe("t");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => isParallel ? consumer.ForEachAsync(HandleAsync, 1, stop.Token) : LoopAsync());
        await more;
        Assert.Equal(["0", "1", "end 2", "2", "end 3"], seen);

        async Task LoopAsync()
        {
            await foreach (ConsumeResult<Null, int> record in consumer.ConsumeAsync(stop.Token))
            {
                await HandleAsync(record, stop.Token);
            }
        }

        async ValueTask HandleAsync(ConsumeResult<Null, int> record, CancellationToken cancellation)
        {
            await Task.Delay(200, cancellation);
            seen.Add($"{record.Offset.Value}");
        }
    }

    [Theory]
    [InlineData(IsolationLevel.ReadCommitted, 0)]
    [InlineData(IsolationLevel.ReadUncommitted, 1)]
    public async Task An_open_transaction_is_after_the_end_of_committed_records(IsolationLevel isolation, long end)
    {
        await using EmbeddedBroker broker = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<Null, int> producer =
            new(new ProducerOptions { BootstrapServers = broker.BootstrapServers, TransactionalId = "x" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.ProduceAsync("t", default, 1);
        List<PartitionEnd> ends = [];
        await using KafkaConsumer<Null, int> consumer =
            new(Options(broker) with { IsolationLevel = isolation, EndReached = ends.Add });
        consumer.Assign([new TopicPartition("t", 0)]);
        using CancellationTokenSource limit = new(Limit);
        while (ends.Count == 0)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(50), limit.Token);
        }

        Assert.Equal([new PartitionEnd(new TopicPartition("t", 0), new Offset(end))], ends);
    }

    private static ConsumerOptions Options(EmbeddedBroker broker) => new()
    {
        BootstrapServers = broker.BootstrapServers,
        GroupId = "g",
        AutoOffsetReset = AutoOffsetReset.Earliest,
    };

    private static async Task ProduceAsync(EmbeddedBroker broker, int count)
    {
        await using KafkaProducer<Null, int> producer =
            new(new ProducerOptions { BootstrapServers = broker.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, count).Select(value => producer.ProduceAsync("t", default, value)));
    }

    private sealed record Item(string Name, int Count);
}
