using System.Collections.Concurrent;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>A topic is deleted and created again after a consumer has read its ten records.</summary>
public sealed class RecreatedTopicTests : IAsyncLifetime, IDisposable
{
    private static readonly TopicPartition Partition = new("t", 0);

    private readonly ConcurrentQueue<ClientEvent> _raised = new();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(90));
    private EmbeddedBroker _broker = null!;

    public async Task InitializeAsync()
    {
        _broker = await EmbeddedBroker.StartAsync(
            new Dictionary<string, string> { ["auto.create.topics.enable"] = "false" });
        await CreateAsync(from: 0, count: 10);
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    public void Dispose() => _limit.Dispose();

    [Theory]
    [InlineData(30)]
    [InlineData(10)]
    [InlineData(3)]
    public async Task All_records_of_the_new_topic_arrive_and_an_event_says_why(int count)
    {
        await using (KafkaConsumer<Null, int> consumer = await OutdatedConsumerAsync(AutoOffsetReset.Earliest, count))
        {
            Assert.Equal(Enumerable.Range(100, count), await ReadAsync(consumer, count));
        }

        while (!_raised.Any(static clientEvent => clientEvent.Kind == ClientEventKind.OffsetReset))
        {
            await Task.Delay(10, _limit.Token);
        }

        Assert.EndsWith(
            "the topic was deleted and created again; reading goes on at offset 0",
            _raised.Single(static clientEvent => clientEvent.Kind == ClientEventKind.OffsetReset).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_reset_policy_polls_throw_until_a_seek()
    {
        await using KafkaConsumer<Null, int> consumer = await OutdatedConsumerAsync(AutoOffsetReset.None, 30);
        for (int i = 0; i < 2; i++)
        {
            KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => ReadAsync(consumer, 1));
            Assert.Contains("deleted and created again", error.Message, StringComparison.Ordinal);
        }

        consumer.Seek(Partition, new Offset(28));
        Assert.Equal([128, 129], await ReadAsync(consumer, 2));
    }

    [Fact]
    public async Task A_seek_to_offset_zero_holds_for_the_new_topic()
    {
        await using KafkaConsumer<Null, int> consumer = await OutdatedConsumerAsync(AutoOffsetReset.Latest, 30);
        consumer.Seek(Partition, Offset.Zero);
        Assert.Equal(Enumerable.Range(100, 30), await ReadAsync(consumer, 30));
    }

    private async Task<KafkaConsumer<Null, int>> OutdatedConsumerAsync(AutoOffsetReset reset, int count)
    {
        KafkaConsumer<Null, int> consumer = new(new ConsumerOptions
        {
            BootstrapServers = _broker.BootstrapServers,
            AutoOffsetReset = reset,
            EventRaised = _raised.Enqueue,
        });
        consumer.Assign([Partition]);
        consumer.SeekToBeginning(Partition);
        await ReadAsync(consumer, 10);
        await using (KafkaAdmin admin = new(new AdminOptions { BootstrapServers = _broker.BootstrapServers }))
        {
            await admin.DeleteTopicsAsync(["t"]).ThrowIfFailedAsync();
        }

        await CreateAsync(from: 100, count);
        return consumer;
    }

    private async Task CreateAsync(int from, int count)
    {
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = _broker.BootstrapServers });
        await admin.CreateTopicsAsync([new NewTopic("t") { Partitions = 1 }]).ThrowIfFailedAsync();
        await using KafkaProducer<Null, int> producer =
            new(new ProducerOptions { BootstrapServers = _broker.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(from, count).Select(value => producer.ProduceAsync("t", default, value)));
    }

    private async Task<List<int>> ReadAsync(KafkaConsumer<Null, int> consumer, int count)
    {
        List<int> read = [];
        while (read.Count < count)
        {
            read.AddRange(
                (await consumer.PollAsync(TimeSpan.FromSeconds(1), _limit.Token)).Select(result => result.Value));
        }

        return read;
    }
}
