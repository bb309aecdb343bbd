using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>Offsets and times that a consumer is moved to.</summary>
public sealed class SeekTests : IAsyncLifetime
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TopicPartition Second = new("t", 1);

    private EmbeddedBroker _kafka = null!;
    private KafkaConsumer<Null, int> _consumer = null!;

    public async Task InitializeAsync()
    {
        _kafka = await EmbeddedBroker.StartAsync(new Dictionary<string, string> { ["num.partitions"] = "2" });
        _consumer = Consumer();
    }

    public async Task DisposeAsync()
    {
        await _consumer.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    /// <summary>Kafka's -1 used to mean that the position was reset, and to be committed.</summary>
    [Fact]
    public void Negative_offsets_are_refused()
    {
        _consumer.Assign([First]);
        Assert.Throws<ArgumentOutOfRangeException>(() => _consumer.Seek(First, Offset.None));
        Assert.Throws<ArgumentOutOfRangeException>(() => _consumer.StoreOffset(First, Offset.None));
        Assert.Throws<ArgumentOutOfRangeException>(() => new CommittedOffset(Offset.None));
        Assert.Throws<ArgumentOutOfRangeException>(() => default(CommittedOffset) with { Offset = Offset.None });
    }

    [Fact]
    public async Task A_time_moves_all_partitions_or_the_given_ones()
    {
        await using KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers });
        foreach (long time in (long[])[1_000, 2_000, 3_000])
        {
            foreach (int partition in (int[])[0, 1])
            {
                await producer.ProduceAsync(
                    new ProducerRecord<Null, int>("t", default, 1) { Partition = partition, TimestampMs = time });
            }
        }

        InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(
            async () => await _consumer.SeekAsync(DateTimeOffset.UnixEpoch));
        Assert.Contains("OnAssignedAsync", error.Message, StringComparison.Ordinal);
        _consumer.Assign([First, Second]);
        await _consumer.SeekAsync(DateTimeOffset.FromUnixTimeMilliseconds(2_000));
        Assert.Equal((1, 1), Positions());
        await _consumer.SeekAsync([Second], DateTimeOffset.FromUnixTimeMilliseconds(2_500));
        Assert.Equal((1, 2), Positions());
        await _consumer.SeekAsync([], DateTimeOffset.UnixEpoch);
        Assert.Equal((1, 2), Positions());

        IReadOnlyDictionary<TopicPartition, ListedOffset> found = await _consumer.ListOffsetsAsync(
            new Dictionary<TopicPartition, OffsetSpec> { [First] = OffsetSpec.At(3_001) });
        Assert.Null(found[First].Offset);
    }

    [Fact]
    public async Task Records_that_are_written_after_a_seek_to_the_present_are_read()
    {
        await using KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers });
        await producer.ProduceAsync(new ProducerRecord<Null, int>("t", default, 1) { Partition = 0, TimestampMs = 1 });
        _consumer.Assign([First]);
        await _consumer.SeekAsync(DateTimeOffset.UtcNow);
        await producer.ProduceAsync(new ProducerRecord<Null, int>("t", default, 2) { Partition = 0 });
        Assert.Equal(2, Assert.Single(await _consumer.PollAsync(TimeSpan.FromSeconds(10))).Value);
    }

    private KafkaConsumer<Null, int> Consumer() =>
        new(new ConsumerOptions { BootstrapServers = _kafka.BootstrapServers, GroupId = "g" });

    private (long?, long?) Positions() => (_consumer.Position(First)?.Value, _consumer.Position(Second)?.Value);
}
